---
- name: Configure | Save a corosync.conf that this role has not written
  ansible.builtin.copy:
    src: /etc/corosync/corosync.conf
    dest: /etc/corosync/corosync.conf.dist
    remote_src: true
    force: false
    owner: root
    group: root
    # The file may hold a key.
    mode: "0600"
  when: __pacemaker_plan.has_foreign_conf

- name: Configure | Write corosync.conf
  ansible.builtin.import_tasks: corosync.yml

- name: Configure | Write the other files
  cloudvip.ha.templates:
    record: pacemaker
    files: "{{ __pacemaker_files }}"
  notify: Pacemaker | Reload systemd

# Tell the running members about a new node before it starts.
- name: Configure | Reload corosync if its configuration has changed
  ansible.builtin.meta: flush_handlers

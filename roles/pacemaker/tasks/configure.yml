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
  ansible.builtin.template:
    src: "{{ __pacemaker_corosync_conf.src }}"
    dest: "{{ __pacemaker_corosync_conf.dest }}"
    owner: root
    group: root
    mode: "0644"
    validate: sh -c 'test ! -x /usr/sbin/corosync || /usr/sbin/corosync -t -c %s'
  register: __pacemaker_written
  changed_when: __pacemaker_written is changed or __pacemaker_plan.missed_reload
  # corosync is never restarted, only reloaded (handlers/main.yml), and not for a changed comment (`work_on` in _engines/pacemaker/plan.py).
  notify: "{{ ['Pacemaker | Reload corosync'] if __pacemaker_plan.needs_reload else [] }}"
  # A file that this role has not written may hold a key.
  diff: "{{ ansible_diff_mode and not __pacemaker_plan.has_foreign_conf }}"

- name: Configure | Write the other files
  cloudvip.ha.templates:
    record: pacemaker
    files: "{{ __pacemaker_files }}"
  notify: Pacemaker | Reload systemd

# Tell the running members about a new node before it starts.
- name: Configure | Reload corosync if its configuration has changed
  ansible.builtin.meta: flush_handlers

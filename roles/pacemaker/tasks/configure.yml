---
# A cluster of somebody else was refused, so this file is not in use, like the example in Debian's package.
- name: Configure | Copy a corosync.conf that this role has not written to corosync.conf.dist
  ansible.builtin.copy:
    src: /etc/corosync/corosync.conf
    dest: /etc/corosync/corosync.conf.dist
    remote_src: true
    force: false
    owner: root
    group: root
    # The original corosync.conf may contain a key.
    mode: "0600"
  when: __pacemaker_plan.has_foreign_conf

- name: Configure | Write corosync.conf
  ansible.builtin.import_tasks: corosync.yml

- name: Configure | Write the systemd drop-ins for corosync and Pacemaker
  cloudvip.ha.templates:
    record: pacemaker
    files: "{{ __pacemaker_files }}"
  notify: Pacemaker | Reload systemd

# Reload the running members before a new node starts, so that they have it in their node list.
- name: Configure | Reload corosync if its configuration has changed
  ansible.builtin.meta: flush_handlers

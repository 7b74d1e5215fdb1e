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
  when: __pacemaker_foreign

# Write it before the packages are installed, which starts corosync: with the distribution's file, each node would form a cluster of its own.
- name: Configure | Write corosync.conf
  ansible.builtin.template:
    src: corosync.conf.j2
    dest: /etc/corosync/corosync.conf
    owner: root
    group: root
    mode: "0644"
    validate: sh -c 'test ! -x /usr/sbin/corosync || /usr/sbin/corosync -t -c %s'
  register: __pacemaker_written
  # Reload also if corosync runs with other values than the file has: an earlier run may have failed before the reload.
  changed_when: __pacemaker_written is changed or __pacemaker_needs_reload
  # A reload also restarts the daemon of the quorum device, so a changed comment causes none.
  notify: "{{ ['Pacemaker | Reload corosync'] if __pacemaker_needs_reload or __pacemaker_has_new_settings else [] }}"
  # A file that this role has not written may hold a key.
  diff: "{{ ansible_diff_mode and not __pacemaker_foreign }}"
  when: __pacemaker_needs_conf

# If the node has no address yet, the distributions' unit fails for good, and so does Pacemaker. With this file, systemd tries again.
- name: Configure | Restart corosync until the node has its address
  cloudvip.ha.files:
    record: pacemaker
    files: "{{ __pacemaker_unit_files }}"
  notify: Pacemaker | Reload systemd
  when: __pacemaker_needs_unit_files

# Tell the running members about a new node before it starts.
- name: Configure | Reload corosync if its configuration has changed
  ansible.builtin.meta: flush_handlers

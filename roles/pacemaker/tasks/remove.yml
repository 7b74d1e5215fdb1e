---
- name: Remove | Stop Pacemaker, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

# With an old authkey or CIB, the node could not join a new cluster.
- name: Remove | Delete corosync.conf, the authkey and the CIB, and restore replaced files
  cloudvip.ha.record:
    role: pacemaker
    state: absent
  register: pacemaker_removed

# A later cluster on this node would switch to that key.
- name: Remove | Delete a new authkey that no run has installed
  ansible.builtin.file:
    path: /etc/corosync/authkey.new
    state: absent
  when: pacemaker_removed is changed  # noqa: no-handler

---
- name: Remove | Stop Pacemaker, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

# With an old authkey or CIB, the node could not join a new cluster.
- name: Remove | Delete corosync.conf, the authkey and the CIB, and restore replaced files
  cloudvip.ha.record:
    role: pacemaker
    state: absent
  register: pacemaker_removed

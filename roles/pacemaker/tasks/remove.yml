---
- name: Remove | Stop Pacemaker, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

# With an old key or CIB, the node would not join a new cluster.
- name: Remove | Delete the configuration, the key and the CIB, and put back what was there
  cloudvip.ha.record:
    role: pacemaker
    state: absent
  register: pacemaker_removed

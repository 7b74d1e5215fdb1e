---
- name: Preflight | Refuse options that cannot be used
  ansible.builtin.include_tasks: preflight_options.yml
  when: pacemaker_shell != 'pcs' or __pacemaker_quorum_device | length > 0

- name: Preflight | Read the state of the cluster on the nodes
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_state
  become: true

# Most runs have none of it, and Ansible needs time for each task that it skips.
- name: Preflight | Look at harmful changes, services, and nodes that are absent
  ansible.builtin.include_tasks: preflight_rare.yml
  when: >-
    (__pacemaker_membership.problems or pacemaker_model.services | default([])
     or pacemaker_model.nodes | intersect(pacemaker_absent_nodes)) is truthy

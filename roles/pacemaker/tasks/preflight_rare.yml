---
- name: Preflight_rare | Refuse changes that would harm the cluster
  ansible.builtin.assert:
    that: __pacemaker_membership.problems | length == 0
    fail_msg: "{{ __pacemaker_membership.problems | join('\n') }}"
    quiet: true
  when: inventory_hostname == __pacemaker_present_nodes | first

- name: Preflight_rare | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Preflight_rare | Refuse to leave out a node that the cluster still has
  ansible.builtin.include_tasks: absent.yml
  when: pacemaker_model.nodes | select('in', pacemaker_absent_nodes) | length > 0

- name: Preflight_rare | Refuse services that cannot run on a node
  ansible.builtin.include_tasks: units.yml
  when: pacemaker_model.services | default([]) | selectattr('unit') | list | length > 0

- name: Preflight_rare | Refuse agents that a node does not have
  ansible.builtin.include_tasks: agents.yml
  when: pacemaker_model.services | default([]) | selectattr('agent') | list | length > 0

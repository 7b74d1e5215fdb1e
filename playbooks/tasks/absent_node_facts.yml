---
# Absent nodes cannot be queried. With these facts, the following roles keep the absent nodes in the cluster's configuration.
- name: Set the facts of absent nodes from the copies stored on the other nodes
  ansible.builtin.set_fact:
    cloudvip_vnic: "{{ node_remembered[absent_node] }}"
    cacheable: true
  delegate_to: "{{ absent_node }}"
  delegate_facts: true
  loop: "{{ node_remembered | default({}) | list }}"
  loop_control:
    loop_var: absent_node
  when: inventory_hostname == cloudvip_present_nodes | first

---
# So the roles that come next forget nothing about them.
- name: Give absent nodes the facts that the others remember
  ansible.builtin.set_fact:
    cloudvip_vnic: "{{ node_remembered[absent_node] }}"
    cacheable: true
  delegate_to: "{{ absent_node }}"
  delegate_facts: true
  loop: "{{ node_remembered | default({}) | list }}"
  loop_control:
    loop_var: absent_node
  when: inventory_hostname == cloudvip_present_nodes | first

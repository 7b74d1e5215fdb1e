---
- name: Store the newly built model as a fact on each node
  ansible.builtin.set_fact:
    cloudvip_model: "{{ hostvars[cloudvip_present_nodes[0]].node_built_model }}"

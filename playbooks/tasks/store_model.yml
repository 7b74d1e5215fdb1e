---
# Not the model that the cloud's role has completed: that would be from an earlier playbook of the same command.
- name: Keep the new model on each node
  ansible.builtin.set_fact:
    cloudvip_model: "{{ hostvars[cloudvip_present_nodes[0]].node_built_model }}"

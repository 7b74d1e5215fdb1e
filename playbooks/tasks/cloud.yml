---
- name: Use only the first node of each cluster
  ansible.builtin.import_tasks: first_nodes.yml

- name: Skip clusters in a plain network
  ansible.builtin.meta: end_host
  when: not __cloudvip_cloud.role

# The role first checks the cloud. If something else uses an address, it refuses the cluster before it creates anything.
- name: Reserve the addresses and permit the nodes to move them
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    rolespec_validate: false

- name: Keep the completed model on each node
  ansible.builtin.set_fact:
    cloudvip_model: "{{ cloudvip_newest_model }}"
  delegate_to: "{{ cloud_node }}"
  delegate_facts: true
  loop: "{{ cloudvip_present_nodes }}"
  loop_control:
    loop_var: cloud_node

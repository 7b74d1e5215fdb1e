---
- name: Validate the inventory's structure
  ansible.builtin.import_tasks: inventory.yml

# The node that remove_node.yml is removing is no longer in cloudvip_nodes, and may be dead.
- name: Validate the cluster's and the roles' variables, and gather the nodes' interfaces
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: preflight
    rolespec_validate: false
  when: inventory_hostname in cloudvip_nodes

- name: Match the VIPs to the nodes' interfaces, and build the model
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: fit
    rolespec_validate: false

- name: Set the facts of absent nodes from the copies stored on the other nodes
  ansible.builtin.import_tasks: absent_node_facts.yml

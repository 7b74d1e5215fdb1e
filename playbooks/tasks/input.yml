---
- name: Validate the inventory's structure
  ansible.builtin.import_tasks: inventory.yml

# With an unknown tag, Ansible would skip every task and report success.
- name: Refuse --tags that select no task
  ansible.builtin.fail:
    msg: >-
      --tags = {{ ansible_run_tags | join(',') }}: expected none, or vips for the site.yml at the top of a clone. The playbook cloudvip.ha.vips
      changes only VIPs without a tag. Nothing was touched.
  when: inventory_checked is undefined
  run_once: true
  tags: [always]

# Without these facts, Ansible would search the inventory's groups again whenever a task reads one of the variables.
- name: Cache each node's cluster name and node lists as facts
  ansible.builtin.set_fact:
    cloudvip_cluster: "{{ cloudvip_cluster }}"
    cloudvip_nodes: "{{ cloudvip_nodes }}"
    cloudvip_present_nodes: "{{ cloudvip_wanted_nodes }}"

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

---
- name: Check the inventory as a whole
  ansible.builtin.import_tasks: inventory.yml

# Ansible would skip every task, and call that a success.
- name: Refuse tags that choose nothing
  ansible.builtin.fail:
    msg: >-
      --tags = {{ ansible_run_tags | join(',') }}: expected none, or vips for the site.yml at the top of a clone. The playbook cloudvip.ha.vips
      changes only VIPs without a tag. Nothing was touched.
  when: inventory_checked is undefined
  run_once: true
  tags: [always]

# Ansible would search the groups of the inventory again whenever a task reads one of these.
- name: Keep the cluster of each node
  ansible.builtin.set_fact:
    cloudvip_cluster: "{{ cloudvip_cluster }}"
    cloudvip_nodes: "{{ cloudvip_nodes }}"
    cloudvip_present_nodes: "{{ cloudvip_wanted_nodes }}"

- name: Leave out a node that the run removes
  ansible.builtin.meta: end_host
  when: inventory_hostname not in cloudvip_nodes

- name: Check the input, that of single roles too
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: preflight
    rolespec_validate: false

- name: Check the VIPs against the nodes' interfaces
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: fit
    rolespec_validate: false

- name: Give absent nodes the facts that the others remember
  ansible.builtin.import_tasks: absent_node_facts.yml

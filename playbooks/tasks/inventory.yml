---
# Ansible only warns about an unreadable inventory. If no host matches, the filter `cluster_hosts` selects localhost, so that this check still runs.
# The step has no options: it reads the inventory's sources, its groups and its cloudvip_* variables.
- name: Refuse an inventory in which no cluster can be found
  cloudvip.ha.cluster_model:
    step: check_inventory
  run_once: true
  become: false

# Ansible evaluates the filter while it loads this playbook, and so before it looks for the roles of an importing playbook's later plays.
- name: Find each node's cluster
  ansible.builtin.import_tasks: "{{ 'cluster_facts.yml' | cloudvip.ha.restore_default_collection }}"

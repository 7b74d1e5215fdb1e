---
# Ansible only warns about an unreadable inventory. If no host matches, the filter `cluster_hosts` selects localhost, so that this check still runs.
# The step has no options: it reads the inventory's sources, its groups and its cloudvip_* variables.
- name: Refuse an inventory in which no cluster can be found
  cloudvip.ha.cluster_model:
    step: check_inventory
  register: inventory_checked
  run_once: true
  become: false

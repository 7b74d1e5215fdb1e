---
# Ansible only warns of an inventory that it cannot read. If no host would play, `cluster_hosts` selects localhost for this task.
- name: Refuse an inventory in which no cluster can be found
  cloudvip.ha.call:
    function: check_inventory
  register: inventory_checked
  run_once: true
  become: false

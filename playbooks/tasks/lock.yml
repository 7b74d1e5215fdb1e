---
# The order of the nodes may differ between two inventories, and the lowest name does not.
- name: Let one run at a time change the cluster
  cloudvip.ha.run_lock:
    state: "{{ lock_state }}"
  delegate_to: "{{ cloudvip_present_nodes | min }}"
  become: true
  when: inventory_hostname == cloudvip_present_nodes | first

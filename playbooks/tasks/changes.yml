---
- name: Work out what the run changes, for its summary
  cloudvip.ha.cluster_changes:
    model: "{{ cloudvip_model }}"
    nodes: "{{ cloudvip_present_nodes }}"
  when: inventory_hostname == cloudvip_present_nodes | first

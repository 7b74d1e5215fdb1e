---
- name: Running | Gather the node's identity and network interfaces
  cloudvip.ha.cluster_model:
    step: identify_node
  failed_when: false
  ignore_unreachable: true
  become: true
  when: inventory_hostname not in node_absent_nodes

- name: Running | Build the model of the VIPs that are currently configured on the nodes
  cloudvip.ha.cluster_model:
    step: build_running
  register: node_running
  when: inventory_hostname == __node_first_node

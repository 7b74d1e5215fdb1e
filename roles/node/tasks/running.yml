---
- name: Running | Gather the node's identity and network interfaces
  cloudvip.ha.call:
    function: identify_node
  failed_when: false
  ignore_unreachable: true
  become: true
  when: inventory_hostname not in node_absent_nodes

- name: Running | Build the model of the VIPs that are currently configured on the nodes
  cloudvip.ha.call:
    function: build_running_model
  register: node_running
  when: inventory_hostname == __node_first_node

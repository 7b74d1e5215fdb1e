---
# cluster_model also reads the variable node_vips, the settings such as node_checks, and the nodes' facts: see its page in ansible-doc.
- name: Running | Gather the node's identity and network interfaces
  cloudvip.ha.cluster_model:
    step: identify_node
    cloud: "{{ node_cloud }}"
    absent: "{{ node_absent_nodes }}"
  failed_when: false
  ignore_unreachable: true
  become: true
  when: inventory_hostname not in node_absent_nodes

- name: Running | Build the model of the VIPs that are currently configured on the nodes
  cloudvip.ha.cluster_model:
    step: build_running
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
  register: node_running
  when: inventory_hostname == __node_first_node

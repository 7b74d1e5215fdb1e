---
# cluster_model also reads the inventory's files, and every node's cloudvip_* variables and role inputs: see its page in ansible-doc.
- name: Preflight | Validate the inventory before connecting to any node
  cloudvip.ha.cluster_model:
    step: check_input
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
    absent: "{{ node_absent_nodes }}"
    with_settings: "{{ node_applies_settings | bool }}"
  # An inventory error stops the run for all clusters, whereas an unreachable node stops only its own cluster.
  any_errors_fatal: true

- name: Preflight | Gather the node's identity and network interfaces
  cloudvip.ha.cluster_model:
    step: identify_node
    cloud: "{{ node_cloud }}"
    absent: "{{ node_absent_nodes }}"
  register: __node_identity
  # The entry point `fit` reports unreachable nodes.
  any_errors_fatal: false
  ignore_unreachable: true
  ignore_errors: "{{ inventory_hostname in node_absent_nodes }}"
  # Only root may read the configuration of cloudvip.
  become: true

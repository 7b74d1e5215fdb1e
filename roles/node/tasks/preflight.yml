---
- name: Preflight | Refuse bad input before any connection
  cloudvip.ha.call:
    function: check_cluster_input
  # A mistake in the inventory stops the run for all clusters, a node that does not answer only for its own.
  any_errors_fatal: true

- name: Preflight | Learn the interfaces
  cloudvip.ha.call:
    function: identify_node
  register: __node_asked
  # `fit` reports the nodes that did not answer.
  any_errors_fatal: false
  ignore_unreachable: true
  ignore_errors: "{{ inventory_hostname in node_absent_nodes }}"
  # Only root may read the configuration of cloudvip.
  become: true

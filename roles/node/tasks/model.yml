---
# cluster_model also reads the variable node_vips, the settings such as node_checks, and the nodes' facts: see its page in ansible-doc.
- name: Model | Validate the VIPs against the interfaces of new PODs, and build the model
  cloudvip.ha.cluster_model:
    step: build
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
    compared: __node_cluster_nodes
  register: __node_review
  when: inventory_hostname == __node_first_node

- name: Model | Store the model
  ansible.builtin.set_fact:
    node_built_model: "{{ __node_review.model }}"
  when: inventory_hostname == __node_first_node

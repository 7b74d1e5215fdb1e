---
# cluster_model also reads the variable node_vips, the settings such as node_checks, and the nodes' facts: see its page in ansible-doc.
- name: Fit | Refuse a cluster if a node is unreachable, or is listed as absent but is running
  cloudvip.ha.cluster_model:
    step: compare_nodes
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
    absent: "{{ node_absent_nodes }}"
    engine: "{{ node_engine }}"
    leaving: "{{ node_leaving_node }}"
  register: __node_cluster_nodes
  become: true

- name: Fit | Skip absent and leaving nodes, and clusters with a failed node
  ansible.builtin.meta: end_host
  when: inventory_hostname not in __node_present_nodes or __node_present_nodes is not subset(ansible_play_hosts)

# The playbook's next step attaches the interfaces of PODs, which changes the cloud. Find all other input errors before that.
- name: Fit | Validate the VIPs against the nodes' interfaces and the other clusters
  cloudvip.ha.cluster_model:
    step: predict
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
    compared: __node_cluster_nodes
    tears_down: "{{ node_tears_down | bool }}"
  register: __node_review
  when: inventory_hostname == __node_first_node
  any_errors_fatal: true

# With PODs, the entry point `model` rebuilds the model after their interfaces are attached.
- name: Fit | Store the model, and the facts that the other nodes have cached about absent nodes
  ansible.builtin.set_fact:
    node_built_model: "{{ __node_review.model }}"
    node_remembered: "{{ __node_cluster_nodes.remembered }}"
  when: inventory_hostname == __node_first_node

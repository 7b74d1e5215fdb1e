---
- name: Fit | Refuse a cluster if a node is unreachable, or runs although the run leaves it out
  cloudvip.ha.call:
    function: compare_nodes
  register: __node_cluster_nodes
  become: true

- name: Fit | Skip absent nodes, and clusters with a failed node
  ansible.builtin.meta: end_host
  when: inventory_hostname in node_absent_nodes or __node_present_nodes is not subset(ansible_play_hosts)

# The playbook attaches the interfaces of PODs next, so find all other mistakes now.
- name: Fit | Refuse VIPs that do not fit the nodes or the other clusters
  cloudvip.ha.call:
    function: predict_model
  register: __node_review
  when: inventory_hostname == __node_first_node
  any_errors_fatal: true

# With PODs, the entry point `model` builds it again when they have their interfaces.
- name: Fit | Store the model, and what the nodes remember of absent ones
  ansible.builtin.set_fact:
    node_built_model: "{{ __node_review.model }}"
    node_remembered: "{{ __node_cluster_nodes.remembered }}"
  when: inventory_hostname == __node_first_node

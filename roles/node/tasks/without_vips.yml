---
- name: Without VIPs | Store a model in which every VIP is absent
  ansible.builtin.set_fact:
    node_built_model: "{{ __node_review.model | cloudvip.ha.without_vips }}"
  when: inventory_hostname == __node_first_node

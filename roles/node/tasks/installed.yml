---
# The lists may have secrets.
- name: Installed | Read the node's health checks, services and hooks, if the inventory has a mistake in them
  cloudvip.ha.cluster_model:
    step: read_installed
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
  register: __node_installed_lists
  become: true
  no_log: true
  when: inventory_hostname == __node_first_node

- name: Installed | Use the node's lists for the rest of the run  # noqa: var-naming[no-role-prefix] var-naming[no-jinja]
  ansible.builtin.set_fact:
    "{{ __node_list.key }}": "{{ __node_list.value }}"
  loop: "{{ hostvars[__node_first_node].__node_installed_lists.variables | default({}) | dict2items }}"
  loop_control:
    loop_var: __node_list
  no_log: true

- name: Installed | Say which lists of the inventory the run ignores
  ansible.builtin.debug:
    msg: "{{ __node_installed_lists.notes }}"
  when: __node_installed_lists.notes | default([]) | length > 0

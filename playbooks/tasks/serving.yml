---
- name: Go on with clusters that serve their VIPs
  ansible.builtin.import_tasks: first_nodes.yml

- name: Group the first node of each of them
  ansible.builtin.group_by:
    key: cloudvip_serving
  changed_when: false

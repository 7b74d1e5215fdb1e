---
- name: References | Update floating IPs
  ansible.builtin.include_tasks: assign.yml
  when:
    - inventory_hostname == __openstack_present_nodes | first
    - __openstack_planned.changes_references

---
- name: Absent | Delete absent VIPs and unused security rules
  ansible.builtin.include_tasks: delete.yml
  when:
    - inventory_hostname == __openstack_present_nodes | first
    - openstack_model.absent | length > 0 or __openstack_planned.has_leftovers | default(false)

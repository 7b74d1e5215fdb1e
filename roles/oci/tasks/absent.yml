---
- name: Absent | Delete absent VIPs and unused security rules
  ansible.builtin.include_tasks: delete.yml
  when:
    - inventory_hostname == __oci_present_nodes | first
    - oci_model.absent | length > 0 or __oci_planned.has_leftovers | default(false)

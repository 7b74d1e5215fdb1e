---
- name: References | Update public IPs and routes
  ansible.builtin.include_tasks: assign.yml
  when:
    - inventory_hostname == __oci_present_nodes | first
    - __oci_planned.changes_references

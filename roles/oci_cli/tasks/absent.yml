---
- name: Absent | Remove the command, its environment and root's defaults, and restore what they replaced
  cloudvip.ha.record:
    role: oci_cli
    state: absent

# The repository stays enabled, because other packages may come from it.
- name: Absent | Remove the package
  ansible.builtin.package:
    name: "{{ __oci_cli_package.name }}"
    state: absent
  when: __oci_cli_package.name | length > 0

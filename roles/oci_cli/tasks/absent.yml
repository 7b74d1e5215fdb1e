---
- name: Absent | Remove the command, its environment and root's defaults, and put back what was there
  cloudvip.ha.record:
    role: oci_cli
    state: absent

# The repository stays enabled, because other packages may come from it.
- name: Absent | Remove the package
  ansible.builtin.package:
    name: "{{ __oci_cli_package }}"
    state: absent
  when: __oci_cli_package | length > 0

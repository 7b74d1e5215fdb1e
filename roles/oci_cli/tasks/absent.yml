---
- name: Absent | Remove the oci command, its virtual environment and root's oci_cli_rc, and restore replaced files
  cloudvip.ha.record:
    role: oci_cli
    state: absent

# The repository stays enabled, because other packages may come from it.
- name: Absent | Remove the package
  ansible.builtin.package:
    name: "{{ __oci_cli_package.name }}"
    state: absent
  when: __oci_cli_package.name | length > 0

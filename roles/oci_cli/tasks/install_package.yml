---
- name: Install | Enable the repository
  ansible.builtin.package:
    name: "{{ __oci_cli_package.repository }}"
  register: __oci_cli_repository_installed

- name: Install | Install the package
  ansible.builtin.package:
    name: "{{ __oci_cli_package.name }}"
  # Check mode cannot look into a repository that it has not enabled.
  when: not (ansible_check_mode and __oci_cli_repository_installed is changed)

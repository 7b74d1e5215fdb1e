---
- name: Install | Enable the repository
  ansible.builtin.package:
    name: "{{ __oci_cli_package.repository }}"
  register: __oci_cli_repository_installed

- name: Install | Install the package
  ansible.builtin.package:
    name: "{{ __oci_cli_package.name }}"
  register: __oci_cli_installed
  # In check mode, the previous task has not really enabled the repository, so the package cannot be found.
  when: not (ansible_check_mode and __oci_cli_repository_installed is changed)

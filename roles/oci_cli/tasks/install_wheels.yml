---
- name: Install | Record the virtual environment and the oci command for teardown
  cloudvip.ha.record:
    role: oci_cli
    trees: ["{{ __oci_cli_home }}"]
    files: ["{{ __oci_cli_link }}"]

- name: Install | Build the virtual environment
  ansible.builtin.include_tasks: build.yml
  when: __oci_cli_planned.outdated

# The link is replaced atomically, so that the oci command works throughout an upgrade.
- name: Install | Link the oci command to the new virtual environment
  ansible.builtin.file:
    path: "{{ __oci_cli_link }}"
    src: "{{ __oci_cli_directory }}/bin/oci"
    state: link
    owner: root
    group: root
  when: not (ansible_check_mode and __oci_cli_planned.outdated)

- name: Install | Find the virtual environments of earlier CLI releases
  ansible.builtin.find:
    paths: "{{ __oci_cli_home }}"
    file_type: directory
    excludes: "{{ __oci_cli_planned.release }}"
  register: __oci_cli_earlier
  when: not (ansible_check_mode and __oci_cli_planned.outdated)

- name: Install | Remove the virtual environments of earlier CLI releases
  ansible.builtin.file:
    path: "{{ __oci_cli_old.path }}"
    state: absent
  loop: "{{ __oci_cli_earlier.files | default([]) }}"
  loop_control:
    loop_var: __oci_cli_old
    label: "{{ __oci_cli_old.path }}"

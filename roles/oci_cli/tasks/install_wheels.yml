---
- name: Install | Add the environment and the command to the node's record
  cloudvip.ha.record:
    role: oci_cli
    trees: ["{{ __oci_cli_home }}"]
    files: ["{{ __oci_cli_link }}"]

- name: Install | Build the environment
  ansible.builtin.include_tasks: build.yml
  when: __oci_cli_planned.outdated

# Replaces the link in one step, so that the command always works.
- name: Install | Link the command to the new environment
  ansible.builtin.file:
    path: "{{ __oci_cli_link }}"
    src: "{{ __oci_cli_directory }}/bin/oci"
    state: link
    owner: root
    group: root
  when: not (ansible_check_mode and __oci_cli_planned.outdated)

- name: Install | Look for earlier releases
  ansible.builtin.find:
    paths: "{{ __oci_cli_home }}"
    file_type: directory
    excludes: "{{ __oci_cli_planned.release }}"
  register: __oci_cli_earlier
  when: not (ansible_check_mode and __oci_cli_planned.outdated)

- name: Install | Remove earlier releases
  ansible.builtin.file:
    path: "{{ __oci_cli_old.path }}"
    state: absent
  loop: "{{ __oci_cli_earlier.files | default([]) }}"
  loop_control:
    loop_var: __oci_cli_old
    label: "{{ __oci_cli_old.path }}"

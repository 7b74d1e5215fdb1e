---
- name: Install | Note the environment and the command
  cloudvip.ha.record:
    role: oci_cli
    trees: ["{{ __oci_cli_home }}"]
    files: ["{{ __oci_cli_program }}"]

- name: Install | Look at the command
  ansible.builtin.stat:
    path: "{{ __oci_cli_program }}"
  register: __oci_cli_link

# An upgrade of the distribution's Python can leave the environment without its interpreter or packages.
- name: Install | Check whether the command runs
  ansible.builtin.command:
    argv: ["{{ __oci_cli_program }}", --version]
  register: __oci_cli_probe
  changed_when: false
  # Any exit code is an answer.
  failed_when: __oci_cli_probe.rc is undefined
  check_mode: false

- name: Install | Build the environment
  ansible.builtin.include_tasks: build.yml
  when: __oci_cli_outdated

# Replaces the link in one step, so that the command always works.
- name: Install | Link the command to the new environment
  ansible.builtin.file:
    path: "{{ __oci_cli_program }}"
    src: "{{ __oci_cli_directory }}/bin/oci"
    state: link
    owner: root
    group: root
  when: not (ansible_check_mode and __oci_cli_outdated)

- name: Install | Look for earlier releases
  ansible.builtin.find:
    paths: "{{ __oci_cli_home }}"
    file_type: directory
    excludes: "{{ __oci_cli_release }}"
  register: __oci_cli_earlier
  when: not (ansible_check_mode and __oci_cli_outdated)

- name: Install | Remove earlier releases
  ansible.builtin.file:
    path: "{{ __oci_cli_old.path }}"
    state: absent
  loop: "{{ __oci_cli_earlier.files | default([]) }}"
  loop_control:
    loop_var: __oci_cli_old
    label: "{{ __oci_cli_old.path }}"

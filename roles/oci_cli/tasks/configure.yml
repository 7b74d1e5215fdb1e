---
- name: Configure | Record root's oci_cli_rc and its directory for teardown
  cloudvip.ha.record:
    role: oci_cli
    files: ["{{ __oci_cli_rc_file }}"]

- name: Configure | Create the directory of root's oci_cli_rc
  ansible.builtin.file:
    path: "{{ __oci_cli_rc_file | dirname }}"
    state: directory
    owner: root
    group: root
    mode: "0700"

- name: Configure | Write root's CLI defaults to oci_cli_rc
  cloudvip.ha.templates:
    record: oci_cli
    files:
      - src: oci_cli_rc.j2
        dest: "{{ __oci_cli_rc_file }}"
        mode: "0600"
  register: __oci_cli_configured

- name: Configure | Store whether the CLI has changed, for the list of the run's changes
  ansible.builtin.set_fact:
    oci_cli_changed: "{{ __oci_cli_planned.outdated or __oci_cli_configured is changed or __oci_cli_installed | default({}) is changed }}"

---
- name: Install Oracle's CLI
  block:
    - name: Play the CLI's role
      ansible.builtin.include_role:
        name: cloudvip.ha.oci_cli
  rescue:
    - name: Warn that the CLI does not work
      ansible.builtin.debug:
        msg:
          - "WARNING: Oracle's CLI is not ready for an emergency. The cluster does not need it to fail over."
          - "The task '{{ ansible_failed_task.name }}' has failed: its error is above."
          - >-
            A node without a route to the package source needs oci_cli_index_url (a package index that it reaches) or oci_cli_wheel_dir (wheels on the
            controller): see roles/oci_cli/README.md. To do without the CLI, set cloudvip_oci_cli: false.

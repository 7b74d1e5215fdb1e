---
- name: Verify | Check whether the CLI is installed
  ansible.builtin.stat:
    path: "{{ __oci_cli_planned.program }}"
  register: __oci_cli_installed

# The CLI is missing only in check mode, which has installed nothing.
- name: Verify | Run the installed CLI
  when: __oci_cli_installed.stat.exists
  block:
    - name: Verify | Check that the CLI starts and prints its version
      ansible.builtin.command:
        argv: ["{{ __oci_cli_planned.program }}", --version]
      changed_when: false
      check_mode: false

    # This is the cheapest call that the cluster's policy permits. It has no `--auth`, so it also tests root's oci_cli_rc.
    - name: Verify | List the private IPs of a VNIC as the instance principal
      ansible.builtin.command:
        argv:
          - "{{ __oci_cli_planned.program }}"
          - --no-retry
          - --connection-timeout=10
          - network
          - private-ip
          - list
          - "--vnic-id={{ oci_cli_vnic_id }}"
          - --limit=1
      environment: "{{ __oci_cli_planned.environment }}"
      changed_when: false
      check_mode: false
      # If the metadata service does not answer, the CLI itself gives up only after three minutes.
      timeout: 60
      when:
        - oci_cli_vnic_id | length > 0
        - not (ansible_check_mode and __oci_cli_configured is changed)

---
- name: Verify | Look for the program
  ansible.builtin.stat:
    path: "{{ __oci_cli_planned.program }}"
  register: __oci_cli_installed

# It is missing only in check mode, which has installed nothing.
- name: Verify | Run the program
  when: __oci_cli_installed.stat.exists
  block:
    - name: Verify | Ask for its version
      ansible.builtin.command:
        argv: ["{{ __oci_cli_planned.program }}", --version]
      changed_when: false
      check_mode: false

    # The cheapest call that the cluster's policy permits. It names no identity, so the CLI takes that from root's defaults.
    - name: Verify | List the private IPs of a VNIC as the instance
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

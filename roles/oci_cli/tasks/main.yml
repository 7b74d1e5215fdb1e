---
- name: Run the preflight checks of the variables and the node
  ansible.builtin.import_tasks: preflight.yml

- name: Install the CLI
  ansible.builtin.include_tasks: "install_{{ __oci_cli_planned.provider }}.yml"
  when: oci_cli_state == 'present'

- name: Configure instance principal authentication for root
  ansible.builtin.include_tasks: configure.yml
  when: oci_cli_state == 'present'

- name: Verify that the CLI authenticates as the instance
  ansible.builtin.include_tasks: verify.yml
  when: oci_cli_state == 'present'

- name: Remove the CLI
  ansible.builtin.include_tasks: absent.yml
  when: oci_cli_state == 'absent'

---
- name: Firewalld | Check whether its start would block SSH
  ansible.builtin.include_tasks: main_firewalld_ssh.yml
  when: __firewall_running.stdout_lines | last != 'active'

# Installing the package starts firewalld. With the policies there already, it never blocks the cluster's nodes.
- name: Firewalld | Write the policies
  cloudvip.ha.files:
    files: "{{ __firewall_policy_files }}"
  register: __firewall_files
  # When `close` comes here, this task has changed what the role `node` found.
  when: __firewall_files is defined or not __firewall_policy_files | cloudvip.ha.is_written(node_found | default({}))

# With `auto`, firewalld runs already, and its package and service stay as they are.
- name: Firewalld | Install and start it
  ansible.builtin.include_tasks: main_firewalld_install.yml
  when:
    - firewall_provider == 'firewalld'
    - not __firewall_has_firewalld

- name: Firewalld | Check the configuration
  ansible.builtin.command:
    argv: [firewall-offline-cmd, --check-config]
  changed_when: false
  when:
    - __firewall_files is changed
    - not (ansible_check_mode and __firewall_package | default({}) is changed)

# Runs each time: an earlier run may have written the files and then failed. Check mode cannot ask a firewalld that it did not install.
- name: Firewalld | Load the policies that are not in force
  cloudvip.ha.firewalld_policies:
    policies:
      cloudvip-peers: "{{ lookup('ansible.builtin.template', 'cloudvip-peers.xml.j2') }}"
      cloudvip-forward: "{{ lookup('ansible.builtin.template', 'cloudvip-forward.xml.j2') }}"
    interfaces: "{{ __firewall_interfaces if firewall_model.router else [] }}"
  when: not (ansible_check_mode and (__firewall_package | default({}) is changed or __firewall_service | default({}) is changed))

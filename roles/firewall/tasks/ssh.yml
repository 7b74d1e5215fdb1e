---
# Ansible's port setting is not reliable here: it can be set in many places, and a gateway may translate the port.
- name: SSH | Read the port on which the node receives this SSH connection
  ansible.builtin.command:
    argv: [printenv, SSH_CONNECTION]
  register: __firewall_ssh
  changed_when: false
  check_mode: false
  # Exit status 1: the variable is not set, so the connection does not use SSH.
  failed_when: __firewall_ssh.rc not in [0, 1]
  vars:
    # sudo removes SSH_CONNECTION from the environment.
    ansible_become: false

# firewalld's default zone allows SSH only on port 22, so starting it would lock Ansible out on any other port.
- name: SSH | Refuse to start firewalld unless SSH uses port 22
  ansible.builtin.assert:
    that: __firewall_ssh_port | int == 22
    fail_msg: >-
      firewall_provider = firewalld: expected firewalld to run already where SSH is on port {{ __firewall_ssh_port }}, because a new firewalld allows
      SSH only on port 22. Open the port in /etc/firewalld/zones, install firewalld and start it.
    quiet: true
  vars:
    # SSH_CONNECTION holds the client's address and port, then the server's address and port.
    __firewall_ssh_port: "{{ __firewall_ssh.stdout.split() | last | default(22, true) }}"

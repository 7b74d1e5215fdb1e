---
- name: Boot
  ansible.builtin.import_playbook: ../shared/reboot.yml

- name: Wait for firewalld
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    # firewalld.service is active long before its rules are loaded.
    - name: Ask whether its rules are loaded
      ansible.builtin.command:
        argv: [firewall-cmd, --state]
      register: firewalld_state
      changed_when: false
      until: firewalld_state is success
      retries: 15
      delay: 2

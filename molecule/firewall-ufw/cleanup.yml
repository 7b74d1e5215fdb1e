---
- name: Begin with bare nodes
  ansible.builtin.import_playbook: ../firewall/cleanup.yml

- name: Give the nodes ufw
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Install it
      ansible.builtin.apt:
        name: ufw
        install_recommends: false
        lock_timeout: 300

    - name: Let in SSH and nothing else
      ansible.builtin.shell:
        cmd: ufw allow 22/tcp && ufw --force enable
      changed_when: true

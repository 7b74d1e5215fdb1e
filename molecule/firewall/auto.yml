---
# Detect the firewall, as on real cloud nodes. The lab's inventory names firewalld, which its nodes lack at first.
- name: Build the model
  ansible.builtin.import_playbook: ../shared/model.yml

- name: Find the firewall that is there
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  become: true
  roles:
    - role: cloudvip.ha.firewall
      vars:
        firewall_model: "{{ hostvars[groups['cloudvip'] | first]['node_built_model'] }}"
        firewall_provider: auto

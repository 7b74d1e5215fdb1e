---
# Applies the role that the scenario is named after. The part of the name after a hyphen denotes a variant.
- name: Build the model
  ansible.builtin.import_playbook: model.yml

- name: Apply the role
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Include it
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ (lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME') | split('-'))[0] }}

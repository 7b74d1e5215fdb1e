---
- name: Detect the node's package manager
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined

- name: Update apt's package lists
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: 300
  changed_when: false
  when: ansible_facts['pkg_mgr'] == 'apt'

# Minimal images lack this plugin.
- name: Install dnf's plugin needs-restarting
  ansible.builtin.dnf:
    name: dnf-plugins-core
    lock_timeout: 300
  register: update_plugin
  when: ansible_facts['pkg_mgr'] != 'apt'

- name: Check for package updates without installing them
  ansible.builtin.import_tasks: packages.yml
  check_mode: true

- name: Check whether the node needs a reboot
  ansible.builtin.import_tasks: reboot_reason.yml

---
- name: Learn which package manager the node has
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined

- name: Fetch the lists of packages
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: 300
  changed_when: false
  when: ansible_facts['pkg_mgr'] == 'apt'

- name: Install the plugin of dnf that knows when to reboot
  ansible.builtin.dnf:
    name: dnf-plugins-core
    lock_timeout: 300
  register: update_plugin
  when: ansible_facts['pkg_mgr'] != 'apt'

- name: Look for new packages
  ansible.builtin.import_tasks: packages.yml
  check_mode: true

- name: Look for a reason to reboot
  ansible.builtin.import_tasks: reboot_reason.yml

---
- name: Learn which package manager the node has
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined

# Files that the site playbook has written stay.
- name: Update the packages with apt
  ansible.builtin.apt:
    upgrade: safe
    update_cache: true
    lock_timeout: 300
  register: update_apt
  when: ansible_facts['pkg_mgr'] == 'apt'

- name: Update the packages with dnf
  ansible.builtin.dnf:
    name: "*"
    state: latest # noqa: package-latest
    lock_timeout: 300
  register: update_dnf
  when: ansible_facts['pkg_mgr'] != 'apt'

# Minimal images lack it.
- name: Install the plugin of dnf that knows when to reboot
  ansible.builtin.dnf:
    name: dnf-plugins-core
    lock_timeout: 300
  register: update_plugin
  when: ansible_facts['pkg_mgr'] != 'apt'

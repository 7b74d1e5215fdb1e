---
- name: Update the packages with apt
  ansible.builtin.apt:
    upgrade: safe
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

---
- name: Platform | Learn the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Platform | Load the platform's names
  ansible.builtin.import_tasks: platform_names.yml

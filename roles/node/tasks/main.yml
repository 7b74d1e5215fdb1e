---
- name: Load the platform's names for packages and services
  ansible.builtin.import_tasks: platform.yml

# The other roles read the answer too.
- name: Find out what needs no change
  cloudvip.ha.node_info:
    package_manager: "{{ ansible_facts['pkg_mgr'] }}"
    units: "{{ __node_units }}"
    files: "{{ __node_files }}"
    settings: "{{ __node_kernel_settings }}"
  register: node_found

- name: Install packages, and configure updates, the time and forwarding
  ansible.builtin.include_tasks: change.yml
  when: __node_needs_packages or __node_needs_configuring or __node_needs_forwarding

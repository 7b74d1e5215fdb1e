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

- name: Install packages
  ansible.builtin.include_tasks: install.yml
  when: __node_wanted_packages is not subset(node_found.packages) or __node_needs_lists

- name: Configure automatic updates and the time
  ansible.builtin.include_tasks: configure.yml
  when: >-
    (ansible_facts['pkg_mgr'] == 'apt' and not __node_update_files | cloudvip.ha.is_written(node_found))
    or (node_time_sync | bool and __node_time_service not in node_found.started)

- name: Configure forwarding
  ansible.builtin.include_tasks: forwarding.yml
  when: not __node_forwarding_files | cloudvip.ha.is_written(node_found) or not node_found.in_force

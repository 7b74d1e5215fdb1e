---
- name: Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Compare the node with what the role declares
  cloudvip.ha.drift:
    role: node
    packages: "{{ __node_packages }}"
    package_lists_age: "{{ __node_package_lists_age }}"
    files: "{{ __node_files + [__node_kernel_file, __node_modules_file] }}"
    units: "{{ __node_units }}"
    settings: "{{ __node_kernel_settings }}"
  register: __node_drift

- name: Install packages, and configure updates, the time and forwarding, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __node_drift.found

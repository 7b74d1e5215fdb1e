---
- name: Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Work out what the router needs
  cloudvip.ha.router_plan:
    model: "{{ router_model }}"
  register: __router_plan

- name: Compare the node with what the role declares
  cloudvip.ha.drift:
    role: router
    packages: "{{ __router_packages }}"
    files: "{{ __router_files }}"
    units: "{{ __router_units }}"
  register: __router_drift

- name: Install, configure and start its services, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __router_drift.found

- name: Set the routes and the table of nftables
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, router, apply]
  register: __router_applied
  changed_when: __router_applied.stdout | length > 0
  when: not ansible_check_mode

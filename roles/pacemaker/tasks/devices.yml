---
- name: Devices | Read the power of the other nodes, if the node has the fence agents
  cloudvip.ha.call:
    function: try_fence_devices
    model: "{{ pacemaker_model }}"
    nodes: "{{ __pacemaker_present_nodes }}"
    may_install: true
  register: __pacemaker_devices

- name: Devices | Install the fence agents first
  when: __pacemaker_devices.missing | length > 0
  block:
    - name: Devices | Gather the facts of the platform
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, pkg_mgr]
      when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

    - name: Devices | Install their packages
      ansible.builtin.package:
        name: "{{ __pacemaker_fence_packages_of | cloudvip.ha.for_platform(ansible_facts) }}"
      module_defaults:
        ansible.builtin.apt:
          cache_valid_time: 86400
          install_recommends: false
          lock_timeout: 300
          # Do not start the daemons that come with them.
          policy_rc_d: 101
        ansible.builtin.dnf:
          enablerepo: "{{ __pacemaker_repositories }}"
          install_weak_deps: false
          lock_timeout: 300

    - name: Devices | Read the power of the other nodes
      cloudvip.ha.call:
        function: try_fence_devices
        model: "{{ pacemaker_model }}"
        nodes: "{{ __pacemaker_present_nodes }}"
      when: not ansible_check_mode

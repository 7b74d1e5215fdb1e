---
- name: Devices | Test the fence devices by reading the other nodes' power state, if the fence agents are installed
  cloudvip.ha.pacemaker_cluster:
    step: try_fence_devices
    model: "{{ pacemaker_model }}"
    nodes: "{{ __pacemaker_present_nodes }}"
    may_install: true
  register: __pacemaker_devices

- name: Devices | Install the missing fence agents, and then test the devices
  when: __pacemaker_devices.missing | length > 0
  block:
    - name: Devices | Gather facts about the distribution
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, pkg_mgr]
      when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

    - name: Devices | Install the packages with the fence agents
      ansible.builtin.package:
        name: "{{ __pacemaker_fence_packages_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"
      module_defaults:
        ansible.builtin.apt:
          cache_valid_time: 86400
          install_recommends: false
          lock_timeout: 300
          # Do not start the daemons that these packages contain.
          policy_rc_d: 101
        ansible.builtin.dnf:
          enablerepo: "{{ __pacemaker_repositories }}"
          install_weak_deps: false
          lock_timeout: 300

    - name: Devices | Test the fence devices by reading the other nodes' power state
      cloudvip.ha.pacemaker_cluster:
        step: try_fence_devices
        model: "{{ pacemaker_model }}"
        nodes: "{{ __pacemaker_present_nodes }}"
      when: not ansible_check_mode

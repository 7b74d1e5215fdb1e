---
- name: Agents | Install the packages with the common agents
  ansible.builtin.package:
    name: "{{ __pacemaker_agent_packages_of | cloudvip.ha.for_platform(ansible_facts) }}"
  module_defaults:
    ansible.builtin.apt:
      cache_valid_time: 86400
      install_recommends: false
      lock_timeout: 300
      # Do not start the services before they are configured.
      policy_rc_d: 101
    ansible.builtin.dnf:
      enablerepo: "{{ __pacemaker_repositories }}"
      install_weak_deps: false
      lock_timeout: 300

- name: Agents | Refuse agents that the node still does not have
  cloudvip.ha.pacemaker_plan:
    purpose: check
    model: "{{ pacemaker_model }}"
    nodes: "{{ __pacemaker_present_nodes }}"
    registered: __pacemaker_state
    mark: "{{ __pacemaker_mark }}"
    leaving: "{{ pacemaker_leaving_node | default('') }}"
    shells: "{{ __pacemaker_shells_of | cloudvip.ha.for_platform(ansible_facts) }}"
  when: not ansible_check_mode

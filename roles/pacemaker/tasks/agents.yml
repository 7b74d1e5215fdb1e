---
- name: Agents | Install the packages with the common OCF resource agents
  ansible.builtin.package:
    name: "{{ __pacemaker_agent_packages }}"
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

- name: Agents | Refuse services whose resource agent is still missing
  cloudvip.ha.pacemaker_cluster:
    step: check_agents
    model: "{{ pacemaker_model }}"
  when: not ansible_check_mode

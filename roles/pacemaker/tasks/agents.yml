---
- name: Agents | Find out the platform
  ansible.builtin.import_tasks: platform.yml

- name: Agents | Ask which packages the node has
  cloudvip.ha.node_info:
    package_manager: "{{ ansible_facts['pkg_mgr'] }}"
  register: __pacemaker_node

- name: Agents | Look for the agents of the services
  ansible.builtin.command:
    argv: "{{ ['ls', '-d'] + __pacemaker_agents }}"
  register: __pacemaker_agents_found
  changed_when: false
  # With 2, ls says that some are not there.
  failed_when: __pacemaker_agents_found.rc not in [0, 2]
  check_mode: false

# A common one may come with a package that the node does not have yet. agent_packages.yml installs that, and looks again.
- name: Agents | Refuse those that this node does not have
  ansible.builtin.assert:
    that: __pacemaker_agents_missing | length == 0
    fail_msg: >-
      cloudvip_services: {{ inventory_hostname }} has no {{ __pacemaker_agents_missing | join(', ') }}: expected the agent on every node. Install its
      package there first, or correct its name
    quiet: true
  vars:
    __pacemaker_has_packages: "{{ __pacemaker_agents_installed is defined or __pacemaker_agent_packages is subset(__pacemaker_node.packages) }}"
    __pacemaker_agents_missing: "{{ __pacemaker_absent_agents | reject('match', '^$' if __pacemaker_has_packages else __pacemaker_common_agents) | list }}"

---
- name: Find out the platform and run the preflight, if this run has not
  ansible.builtin.include_tasks: learn.yml
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined or __pacemaker_needs_preflight

- name: Load the platform's names for packages and repositories
  ansible.builtin.import_tasks: platform_names.yml

- name: Install the agents of the services
  ansible.builtin.include_tasks: agent_packages.yml
  when: __pacemaker_agents_found is defined and __pacemaker_absent_agents | length > 0

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Make the node a member of the cluster
  ansible.builtin.include_tasks: member.yml
  when: not __pacemaker_is_settled

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Configure Pacemaker and its VIP groups
  ansible.builtin.import_tasks: resources.yml

- name: Enable the repositories for updates, and let pcs command all nodes
  ansible.builtin.include_tasks: operators.yml
  when: __pacemaker_repositories | length > 0 or __pacemaker_pcs_password | length > 0

---
- name: Install the agents of the services
  ansible.builtin.include_tasks: agent_packages.yml
  when: __pacemaker_agents_found is defined and __pacemaker_absent_agents | length > 0

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Give the cluster its VIP groups
  ansible.builtin.import_tasks: resources.yml

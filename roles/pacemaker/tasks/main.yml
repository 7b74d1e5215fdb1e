---
- name: Load the platform's names for packages and repositories
  ansible.builtin.import_tasks: platform.yml

- name: Run the preflight if this run has not
  ansible.builtin.include_tasks: preflight.yml
  when: __pacemaker_needs_preflight

- name: Make the node a member of the cluster
  ansible.builtin.include_tasks: member.yml
  when: not __pacemaker_is_settled

- name: Enable the repositories of the packages for good
  ansible.builtin.include_tasks: repositories.yml
  when: __pacemaker_repositories | length > 0

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Configure Pacemaker and its VIP groups
  ansible.builtin.import_tasks: resources.yml

- name: Let pcs command all nodes
  ansible.builtin.include_tasks: pcs.yml
  when: __pacemaker_pcs_password | length > 0

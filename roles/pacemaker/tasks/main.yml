---
- name: Load the platform's names for packages and repositories
  ansible.builtin.import_tasks: platform.yml

- name: Give every node the cluster's key
  ansible.builtin.import_tasks: key.yml

# The others would wait for it, or go on without it.
- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes | difference(ansible_play_hosts) | length > 0

- name: Prepare the quorum device
  ansible.builtin.include_tasks: quorum.yml
  when: __pacemaker_quorum_device | length > 0

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes | difference(ansible_play_hosts) | length > 0

- name: Configure corosync
  ansible.builtin.import_tasks: configure.yml

# A new device has no vote before that, and the cluster stops if a node is lost meanwhile.
- name: Let the nodes ask the quorum device
  ansible.builtin.include_tasks: quorum_daemon.yml
  when: __pacemaker_asks_device and __pacemaker_state.services['corosync'].state == 'active'

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes | difference(ansible_play_hosts) | length > 0

- name: Install and start the cluster
  ansible.builtin.include_tasks: install.yml
  when: not __pacemaker_is_in_charge

- name: Enable the repositories of the packages for good
  ansible.builtin.include_tasks: repositories.yml
  when: __pacemaker_repositories | length > 0

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes | difference(ansible_play_hosts) | length > 0

- name: Configure Pacemaker and its VIP groups
  ansible.builtin.import_tasks: resources.yml

- name: Let pcs command all nodes
  ansible.builtin.include_tasks: pcs.yml
  when: __pacemaker_pcs_password | length > 0

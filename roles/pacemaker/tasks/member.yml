---
# `main` leaves this file out if `__pacemaker_is_settled`, so each reason for a task here is a part of that variable.

- name: Member | Note what the role replaces
  ansible.builtin.import_tasks: record.yml

- name: Member | Prepare nodes that the cluster has removed to join again
  ansible.builtin.include_tasks: outdated.yml
  when: __pacemaker_membership.outdated | length > 0

- name: Member | Give every node the cluster's key
  ansible.builtin.import_tasks: key.yml

# The others would wait for it, or go on without it.
- name: Member | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Member | Prepare the quorum device
  ansible.builtin.include_tasks: quorum.yml
  when: __pacemaker_quorum_device | length > 0

- name: Member | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Member | Configure corosync
  ansible.builtin.import_tasks: configure.yml

# A new device has no vote before that, and the cluster stops if a node is lost meanwhile.
- name: Member | Let the nodes ask the quorum device
  ansible.builtin.include_tasks: quorum_daemon.yml
  when: __pacemaker_asks_device and __pacemaker_state.services['corosync'].state == 'active'

- name: Member | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Member | Install and start the cluster
  ansible.builtin.include_tasks: install.yml
  when: not __pacemaker_is_in_charge

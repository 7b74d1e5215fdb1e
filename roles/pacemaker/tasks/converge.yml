---
- name: Converge | Save what the role replaces, for teardown
  ansible.builtin.import_tasks: record.yml

- name: Converge | Install the agents that services need
  ansible.builtin.include_tasks: agents.yml
  when: __pacemaker_plan.lacks_agents

- name: Converge | Let nodes rejoin that were removed earlier
  when: __pacemaker_plan.outdated | length > 0
  block:
    - name: Converge | Stop their old cluster
      ansible.builtin.include_tasks: rejoin.yml

    - name: Converge | Read the state of the nodes again
      ansible.builtin.include_tasks: plan.yml

- name: Converge | Give every node the cluster's key
  ansible.builtin.include_tasks: key.yml
  when: __pacemaker_plan.needs_key

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Prepare the quorum device
  ansible.builtin.include_tasks: quorum.yml
  when: __pacemaker_quorum_device | length > 0

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Note which files change, in case the run breaks off before they are loaded
  cloudvip.ha.record:
    role: pacemaker
    writing: "{{ __pacemaker_plan.drift.writing }}"
  when: __pacemaker_plan.drift.writing is truthy

# Before the packages: if corosync ever started with the distribution's file, each node would form a cluster of its own.
- name: Converge | Configure the nodes that do not run in the cluster
  ansible.builtin.include_tasks: configure.yml
  when: not __pacemaker_plan.is_running_member

- name: Converge | Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

# Only when new nodes are ready to start: corosync counts them at once, and a pair cannot fail over while a third node is down.
- name: Converge | Configure the running members, and reload corosync
  ansible.builtin.include_tasks: configure.yml
  when: __pacemaker_plan.is_running_member

# At once: until this daemon runs, the quorum device has no vote, and the loss of a node would stop the cluster.
- name: Converge | Let the running nodes ask the quorum device
  ansible.builtin.include_tasks: quorum_daemon.yml
  when: __pacemaker_plan.asks_device and __pacemaker_state.services['corosync'].state == 'active'

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Start the cluster
  ansible.builtin.import_tasks: start.yml

- name: Converge | Note that this version of the role has run
  cloudvip.ha.record:
    role: pacemaker
    converged: "{{ __pacemaker_plan.drift.version }}"
    declared: "{{ __pacemaker_plan.drift.declared }}"

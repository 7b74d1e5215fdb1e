---
- name: Converge | Back up the files that the role will replace, for teardown
  ansible.builtin.import_tasks: record.yml

- name: Converge | Install the resource agents that the services need
  ansible.builtin.include_tasks: agents.yml
  when: __pacemaker_plan.lacks_agents

- name: Converge | Reset previously removed nodes so that they can rejoin
  when: __pacemaker_plan.outdated | length > 0
  block:
    - name: Converge | Stop the stale cluster on previously removed nodes
      ansible.builtin.include_tasks: rejoin.yml

    - name: Converge | Read the state of the nodes again
      ansible.builtin.include_tasks: plan.yml

- name: Converge | Change the corosync authkey if a member has authkey.new
  ansible.builtin.include_tasks: new_key.yml
  when: __pacemaker_plan.new_key is truthy

- name: Converge | Distribute the corosync authkey to all nodes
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

- name: Converge | Record which files will change, so that the next run reloads them if this run is interrupted
  cloudvip.ha.record:
    role: pacemaker
    pending_files: "{{ __pacemaker_plan.drift.pending_files }}"
  when: __pacemaker_plan.drift.pending_files is truthy

# Configure before installing the packages: if corosync started with the distribution's file, each node would form its own cluster.
- name: Converge | Configure the nodes that are not running cluster members
  ansible.builtin.include_tasks: configure.yml
  when: not __pacemaker_plan.is_running_member

- name: Converge | Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Converge | Give the new nodes an initial CIB
  ansible.builtin.import_tasks: first_cib.yml

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

# Reload only when the new nodes are ready to start. corosync expects their votes at once, and a pair cannot fail over while a third node is down.
- name: Converge | Configure the running members, and reload corosync
  ansible.builtin.include_tasks: configure.yml
  when: __pacemaker_plan.is_running_member

# Start corosync-qdevice right after the reload. Until it runs, the quorum device has no vote, and losing one node would stop the cluster.
- name: Converge | Start or stop corosync-qdevice on the running members
  ansible.builtin.include_tasks: quorum_daemon.yml
  when: __pacemaker_plan.needs_qdevice and __pacemaker_state.services['corosync'].state == 'active'

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Start the cluster
  ansible.builtin.import_tasks: start.yml

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: pacemaker
    converged: "{{ __pacemaker_plan.drift.version }}"
    declared: "{{ __pacemaker_plan.drift.declared }}"

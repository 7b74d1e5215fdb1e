---
- name: Converge | Install keepalived
  ansible.builtin.import_tasks: install.yml

# The others would wait for it, or go on without it.
- name: Converge | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Stop Pacemaker if it is in charge
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: retire

- name: Converge | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Give every group its first master, where its VIPs are
  ansible.builtin.import_tasks: begin.yml

- name: Converge | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Configure and start keepalived
  ansible.builtin.import_tasks: start.yml

- name: Converge | Note that this version of the role has run
  cloudvip.ha.record:
    role: keepalived
    converged: "{{ __keepalived_drift.version }}"

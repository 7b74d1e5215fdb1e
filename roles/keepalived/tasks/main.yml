---
- name: Install keepalived
  ansible.builtin.import_tasks: install.yml

- name: Permit keepalived to run the consumer and the checks
  ansible.builtin.import_tasks: selinux.yml

# The others would wait for it, or go on without it.
- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Stop Pacemaker if it is in charge
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: retire

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Give every group its first master, where its VIPs are
  ansible.builtin.import_tasks: begin.yml

- name: Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Configure and start keepalived
  ansible.builtin.import_tasks: service.yml

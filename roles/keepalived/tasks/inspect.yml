---
- name: Inspect | Read the present configuration
  ansible.builtin.import_tasks: read.yml

- name: Inspect | Refuse a keepalived of somebody else
  ansible.builtin.include_tasks: foreign.yml
  when: __keepalived_mark not in __keepalived_conf.stdout_lines

- name: Inspect | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

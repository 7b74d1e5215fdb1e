---
- name: Units | Keep the interfaces configured
  ansible.builtin.import_tasks: timer.yml

- name: Units | Renew the cloud's token and keep a history
  ansible.builtin.import_tasks: service.yml

- name: Units | Begin or stop to write metrics
  ansible.builtin.include_tasks: metrics.yml
  when: vip_agent_metrics | bool or __vip_agent_metrics_link in __vip_agent_program.results[0].files

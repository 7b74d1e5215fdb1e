---
- name: Trial | Try the new program and configuration beside those in force
  cloudvip.ha.agent_trial:
    program: "{{ __vip_agent_program }}"
    files: "{{ __vip_agent_entry_points + __vip_agent_config_files + __vip_agent_fencing_files }}"
    drift: "{{ __vip_agent_drift }}"
    timeout: "{{ vip_agent_prove_timeout }}"

- name: Trial | Skip clusters in which the trial has failed on a node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)

---
- name: Trial | Test the new agent and configuration without replacing the installed version
  cloudvip.ha.agent:
    step: try_program
    program: "{{ __vip_agent_program }}"
    files: "{{ __vip_agent_trial_files }}"
    drift: "{{ __vip_agent_plan.drift }}"
    timeout: "{{ vip_agent_prove_timeout }}"

- name: Trial | Skip clusters in which the trial has failed on a node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)

- name: Trial | Record which files will change, so that the next run reloads them if this run is interrupted
  cloudvip.ha.record:
    role: vip_agent
    pending_files: "{{ __vip_agent_plan.drift.pending_files }}"
  when: __vip_agent_plan.drift.pending_files is truthy

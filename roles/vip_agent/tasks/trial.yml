---
- name: Trial | Try the new program and configuration beside those in force
  cloudvip.ha.call:
    function: try_program
    program: "{{ __vip_agent_program }}"
    files: "{{ __vip_agent_trial_files }}"
    drift: "{{ __vip_agent_plan.drift }}"
    timeout: "{{ vip_agent_prove_timeout }}"

- name: Trial | Skip clusters in which the trial has failed on a node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)

- name: Trial | Note which files change, in case the run breaks off before their handlers
  cloudvip.ha.record:
    role: vip_agent
    writing: "{{ __vip_agent_plan.drift.writing }}"
  when: __vip_agent_plan.drift.writing is truthy

---
- name: Config | Build the content of config.json
  cloudvip.ha.role_plan:
    role: vip_agent
    model: "{{ vip_agent_model }}"
    drift: false
  register: __vip_agent_plan

- name: Config | Test the new config.json without replacing the installed file
  cloudvip.ha.agent:
    step: try_configuration
    python: "{{ vip_agent_python }}"
    files: "{{ __vip_agent_trial_files }}"
    timeout: "{{ vip_agent_prove_timeout }}"

- name: Config | Skip clusters in which the trial has failed on a node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)

- name: Config | Write config.json
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_config_files }}"

- name: Config | Give new VIPs their routing rules
  ansible.builtin.import_tasks: addresses.yml

---
- name: Trial | Try the new program and configuration beside those in force
  cloudvip.ha.agent_trial:
    sources: "{{ role_path }}/files/lib/cloudvip"
    python: "{{ vip_agent_python }}"
    files: "{{ __vip_agent_entry_points + [__vip_agent_config_file] + __vip_agent_checks_files + __vip_agent_fencing_files }}"
    timeout: "{{ vip_agent_prove_timeout }}"

- name: Trial | Switch no node of a cluster in which one has failed
  ansible.builtin.meta: end_host
  when: vip_agent_model.nodes | reject('in', vip_agent_absent_nodes) | intersect(ansible_play_hosts_all) is not subset(ansible_play_hosts)

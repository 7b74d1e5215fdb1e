---
# Pacemaker has to stop fencing before this role writes a configuration without it. Otherwise it waits for ever for a dead node to be fenced.
# Fencing stays on if the cluster has a watchdog, or somebody else's resource: a disk needs fencing, and another device can still do it.
- name: End fencing | Ask whether Pacemaker fences, and manages only the resources of cloudvip
  ansible.builtin.command:
    argv:
      - cibadmin
      - --query
      - >-
        --xpath=/cib/configuration[not(.//primitive[not(@provider='cloudvip' or @type='fence_cloudvip')]
        or .//nvpair[@name='have-watchdog'][@value='true'])]/crm_config//nvpair[@name='{{ __vip_agent_property }}'][@value='true']
  # Pacemaker 3.0.2 and newer read the second name.
  loop: [stonith-enabled, fencing-enabled]
  loop_control:
    loop_var: __vip_agent_property
  register: __vip_agent_fences
  changed_when: false
  # 2: cibadmin is not installed. 102: Pacemaker does not run. 105: nothing matches.
  failed_when: __vip_agent_fences.rc not in [0, 2, 102, 105]
  check_mode: false

- name: End fencing | Let Pacemaker fail over without fencing
  ansible.builtin.command:
    argv: [crm_attribute, --type=crm_config, "--name={{ __vip_agent_property }}", --update=false]
  loop: "{{ __vip_agent_fences.results | rejectattr('rc') | map(attribute='__vip_agent_property') | list }}"
  loop_control:
    loop_var: __vip_agent_property
  changed_when: true

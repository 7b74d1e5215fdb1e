---
# Disable fencing in Pacemaker before this role removes the fencing configuration, or Pacemaker would wait for ever to fence a dead node. Fencing
# stays on if the cluster has a watchdog or a resource that is not cloudvip's: a shared disk needs fencing, and another device may provide it.
- name: End fencing | Check whether fencing is enabled in a Pacemaker that manages only cloudvip's resources
  ansible.builtin.command:
    argv:
      - cibadmin
      - --query
      - >-
        --xpath=/cib/configuration[not(.//primitive[not(@provider='cloudvip' or @type='fence_cloudvip')]
        or .//nvpair[@name='have-watchdog'][@value='true'])]/crm_config//nvpair[@name='{{ __vip_agent_property }}'][@value='true']
  # Pacemaker 3.0.2 and newer read `fencing-enabled` instead of `stonith-enabled`.
  loop: [stonith-enabled, fencing-enabled]
  loop_control:
    loop_var: __vip_agent_property
  register: __vip_agent_fences
  changed_when: false
  # Exit status 2: cibadmin is not installed. 102: Pacemaker is not running. 105: the XPath matches nothing.
  failed_when: __vip_agent_fences.rc not in [0, 2, 102, 105]
  check_mode: false

- name: End fencing | Disable fencing in Pacemaker's cluster properties
  ansible.builtin.command:
    argv: [crm_attribute, --type=crm_config, "--name={{ __vip_agent_property }}", --update=false]
  loop: "{{ __vip_agent_fences.results | rejectattr('rc') | map(attribute='__vip_agent_property') | list }}"
  loop_control:
    loop_var: __vip_agent_property
  changed_when: true

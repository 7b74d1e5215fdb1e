---
# Do this first: a network manager that configures one of these interfaces removes its VIPs.
- name: Interfaces | Keep network managers from removing VIPs
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ __vip_agent_manager_files }}"
    absent: "{{ __vip_agent_old_manager_files }}"
  notify:
    - Vip_agent | Reload NetworkManager
    - Vip_agent | Restart systemd-networkd
  register: __vip_agent_managers
  vars:
    __vip_agent_manager_files: "{{ __vip_agent_keep_off_files + __vip_agent_keep_files }}"
    __vip_agent_old_manager_files: >-
      {{ __vip_agent_keep_off.values() | map(attribute='path') | difference(__vip_agent_keep_off_files | map(attribute='path')) }}
  when:
    - not __vip_agent_managers_are_configured | default(false)
    # When `verify` comes here, this task may have changed what `node_info` found.
    - >-
      __vip_agent_managers is defined
      or not __vip_agent_manager_files | cloudvip.ha.is_written(__vip_agent_found, __vip_agent_old_manager_files)

- name: Interfaces | Reload the network managers if their files have changed
  ansible.builtin.meta: flush_handlers

# The command changes only what differs, so each run can repair what somebody has changed. If something else configures the
# interfaces, the timer repairs their rules soon enough.
- name: Interfaces | Set addresses, routing tables and rules
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, interfaces, apply]
  register: __vip_agent_applied
  changed_when: __vip_agent_applied.stdout != ''
  when:
    - not ansible_check_mode
    - __vip_agent_config.interfaces | length > 0 or __vip_agent_retired_macs | length > 0 or __vip_agent_configured | default({}) is changed

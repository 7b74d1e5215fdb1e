---
- name: Remove | Check whether the agent is installed
  ansible.builtin.stat:
    path: /usr/sbin/cloudvip
  register: __vip_agent_command

- name: Remove | Remove the elector service
  cloudvip.ha.record:
    role: external
    state: absent
  register: vip_agent_guard_removed

- name: Remove | Forget that the role existing_pacemaker has run
  cloudvip.ha.record:
    role: existing_pacemaker
    state: absent

# Stop the units first, or one of them would claim the VIPs again.
- name: Remove | Stop the units of cloudvip
  cloudvip.ha.record:
    role: vip_agent
    state: stopped

- name: Remove | Release the VIPs, and undo the configuration of their interfaces
  when:
    - __vip_agent_command.stat.exists
    - not ansible_check_mode
  block:
    - name: Remove | Plan a configuration without VIPs
      cloudvip.ha.role_plan:
        role: vip_agent
        model: "{{ vip_agent_model }}"
        final: true
        drift: false
      register: __vip_agent_plan

    # `cloudvip release` makes no API call, so this works even if the cloud is unreachable. A foreign cluster has no resource of ours any more, so a
    # VIP that is still here was only adopted, and the user's old resource serves it.
    - name: Remove | Take the VIPs off the interfaces
      ansible.builtin.shell:
        cmd: |
          for file in /run/cloudvip/claimed-*.json /run/cloudvip/lingering-*.json; do
            test -e "$file" || continue
            group=${file#/run/cloudvip/*-}
            cloudvip release "${group%.json}" || exit
            echo "${group%.json}"
          done
      register: __vip_agent_released
      changed_when: __vip_agent_released.stdout | length > 0
      when: __vip_agent_plan.has_own_engine

    - name: Remove | Write the configuration without VIPs
      cloudvip.ha.templates:
        record: vip_agent
        files: "{{ __vip_agent_config_files }}"

    - name: Remove | Remove the addresses, routing tables and rules that the VIPs' interfaces needed
      ansible.builtin.import_tasks: addresses.yml

- name: Remove | Delete the agent, its configuration and its history, and restore replaced files
  cloudvip.ha.record:
    role: vip_agent
    state: absent
  register: vip_agent_removed

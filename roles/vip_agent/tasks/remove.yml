---
- name: Remove | Look for the program
  ansible.builtin.stat:
    path: /usr/sbin/cloudvip
  register: __vip_agent_command

- name: Remove | Remove the elector service
  cloudvip.ha.record:
    role: external
    state: absent
  register: vip_agent_guard_removed

# Otherwise one of them would claim the VIPs again.
- name: Remove | Stop the units of cloudvip
  cloudvip.ha.record:
    role: vip_agent
    state: stopped

- name: Remove | Give up the VIPs and the interfaces
  when:
    - __vip_agent_command.stat.exists
    - not ansible_check_mode
  block:
    # Works without the cloud.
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

    - name: Remove | Work out a configuration without VIPs
      cloudvip.ha.call:
        function: plan_agent_removal
      register: __vip_agent_plan

    - name: Remove | Write the configuration without VIPs
      cloudvip.ha.templates:
        record: vip_agent
        files: "{{ __vip_agent_config_files }}"

    - name: Remove | Take back what the interfaces had for the VIPs
      ansible.builtin.import_tasks: addresses.yml

- name: Remove | Delete the program, its settings and its history, and put back what was there
  cloudvip.ha.record:
    role: vip_agent
    state: absent
  register: vip_agent_removed

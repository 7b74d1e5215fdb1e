---
- name: Remove | Look for the program
  ansible.builtin.stat:
    path: /usr/sbin/cloudvip
  register: __vip_agent_command

- name: Remove | Remove the guard of an external election
  cloudvip.ha.record:
    role: external
    state: absent
  register: vip_agent_guard_removed

# One of them would take back what the node gives up.
- name: Remove | Stop the services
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
          for claim in /run/cloudvip/claimed-*.json; do
            test -e "$claim" || continue
            group=${claim##*/claimed-}
            cloudvip release "${group%.json}" || exit
            echo "${group%.json}"
          done
      register: __vip_agent_released
      changed_when: __vip_agent_released.stdout | length > 0

    - name: Remove | Write a configuration without VIPs
      ansible.builtin.import_tasks: configure.yml

    - name: Remove | Take back what the interfaces had for the VIPs
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, interfaces, apply]
      register: __vip_agent_applied
      changed_when: __vip_agent_applied.stdout | length > 0

- name: Remove | Delete the program, its settings and its history, and put back what was there
  cloudvip.ha.record:
    role: vip_agent
    state: absent
  register: vip_agent_removed

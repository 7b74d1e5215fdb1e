---
- name: Verify | Wait until everything agrees
  ansible.builtin.include_tasks: verify_wait.yml
  when: __vip_agent_status_problems | length > 0

# Removed VIPs needed them until the cluster released these.
- name: Verify | Remove the configuration of interfaces that no VIP needs
  ansible.builtin.include_tasks: interfaces.yml
  vars:
    __vip_agent_unmanaged: "{{ __vip_agent_config.interfaces | map(attribute='mac') | sort }}"
    __vip_agent_managers_are_configured: "{{ __vip_agent_retired_macs | length == 0 }}"
  when: __vip_agent_has_leftovers

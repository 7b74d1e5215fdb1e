---
- name: Prove | Fail if cloudvip doctor has found anything that would prevent a takeover
  ansible.builtin.assert:
    that: vip_agent_failures | length == 0
    # Before ansible-core 2.19, a template turns null into an empty string.
    fail_msg: >-
      {{ vip_agent_failures
         | cloudvip.ha.doctor_report(missing=none if vip_agent_missing_permissions is string else vip_agent_missing_permissions) }}
    quiet: true

---
# Pacemaker tells a holder of a change only once. A node that was down then, and has taken over since, would never apply it.
- name: Verify | Let a holder apply the changes that it has missed
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, apply]
  register: __vip_agent_caught_up
  changed_when: __vip_agent_caught_up.stdout != ''
  when: __vip_agent_status.rc == 0

- name: Verify | Store what does not agree
  ansible.builtin.set_fact:
    __vip_agent_verify_problems: "{{ __vip_agent_status_problems }}"
    __vip_agent_verified_at: "{{ now().timestamp() }}"

- name: Verify | Wait until everything agrees
  ansible.builtin.include_tasks: verify_again.yml
  when: __vip_agent_should_verify_again

- name: Verify | Fail if something still does not agree
  ansible.builtin.assert:
    that: __vip_agent_verify_problems | length == 0
    fail_msg: "{{ __vip_agent_verify_problems }}"
    quiet: true

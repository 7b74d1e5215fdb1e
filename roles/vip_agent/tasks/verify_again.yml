---
# As in examine_again.yml, each round is short, and the task's name says what does not agree yet.
- name: Verify | Wait for the VIPs, {{ __vip_agent_verify_progress }}
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, status, --json]
  register: __vip_agent_status
  changed_when: false
  # If the command fails, the run asks again.
  failed_when: false
  until: __vip_agent_status_problems | length == 0
  retries: 10
  delay: 1

- name: Verify | Store what does not agree yet
  ansible.builtin.set_fact:
    __vip_agent_verify_problems: "{{ __vip_agent_status_problems }}"

- name: Verify | Continue to wait
  ansible.builtin.include_tasks: verify_again.yml
  when: __vip_agent_should_verify_again

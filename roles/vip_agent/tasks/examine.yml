---
# A new policy or dynamic group takes effect after a while. Wait for it before the cluster starts; otherwise the first claim
# would fail on every node.
- name: Examine | Check whether this node could take the VIPs over
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, doctor, --json]
  register: __vip_agent_examined
  changed_when: false
  # 1: it has found something wrong, which `tasks_from: prove` reports.
  failed_when: __vip_agent_examined.rc not in [0, 1] or __vip_agent_examined.stdout | length == 0
  when: not ansible_check_mode

- name: Examine | Store the failures
  ansible.builtin.set_fact:
    vip_agent_failures: "{{ __vip_agent_current_failures }}"
    __vip_agent_examined_at: "{{ now().timestamp() }}"

- name: Examine | Wait if time alone may fix them
  ansible.builtin.include_tasks: examine_again.yml
  when:
    - vip_agent_failures is truthy
    - __vip_agent_should_wait

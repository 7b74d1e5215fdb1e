---
# The cloud's errors do not show a node which permissions it lacks, so the controller checks them.
- name: Check which cloud permissions the nodes lack
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: permissions
  when: __cloudvip_cloud.role | length > 0

- name: Fail with the problems that would prevent a takeover
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: prove
  vars:
    report_cloud: "{{ __cloudvip_cloud.role }}"
    report_first: "{{ cloudvip_nodes | select('in', ansible_play_hosts) | first }}"
    vip_agent_missing_permissions: "{{ hostvars[report_first][report_cloud ~ '_missing_permissions'] | default(none) }}"
    vip_agent_failures: >-
      {{ hostvars[inventory_hostname].vip_agent_failures
         + (hostvars[report_first][report_cloud ~ '_failures'] | default({})).get(inventory_hostname, []) }}

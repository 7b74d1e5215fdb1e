---
# The cloud does not tell a node what it lacks there, so the controller looks.
- name: Find out which permissions the nodes lack
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: permissions
  when: __cloudvip_cloud.role | length > 0

- name: Fail with what would prevent a takeover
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

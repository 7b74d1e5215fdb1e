---
- name: Verify | Wait until every VIP is on one node
  when: not ansible_check_mode
  block:
    - name: Verify | Ask this node where the VIPs are
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, status, --json]
      register: __vip_agent_status
      changed_when: false
      # If the command fails, the run asks again.
      failed_when: false

    - name: Verify | Wait if something does not agree yet, and tidy up after VIPs that have gone
      ansible.builtin.include_tasks: verify_rare.yml
      when: __vip_agent_status_problems | length > 0 or __vip_agent_has_leftovers

- name: Verify | Compare the answers of all nodes
  ansible.builtin.assert:
    that: __vip_agent_problems | length == 0
    fail_msg: "{{ __vip_agent_problems }}"
    quiet: true
  vars:
    __vip_agent_hosts: "{{ vip_agent_model.nodes | intersect(ansible_play_hosts) }}"
    __vip_agent_problems: >-
      {{ dict(__vip_agent_hosts | zip(__vip_agent_hosts | map('extract', hostvars, ['__vip_agent_status', 'stdout']) | map('from_json')))
         | cloudvip.ha.vip_disagreements(model=vip_agent_model) }}
  when:
    - not ansible_check_mode
    - inventory_hostname == __vip_agent_hosts | first

- name: Verify | Prove new checks of services, and put them into force
  ansible.builtin.include_tasks: service_checks.yml
  when:
    - __vip_agent_checked_units | length > 0
    - __vip_agent_reviewed.pending | default(true)

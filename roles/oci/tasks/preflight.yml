---
- name: Preflight | Remember when the run began to wait for the cloud
  ansible.builtin.set_fact:
    __oci_waiting_since: "{{ now().timestamp() }}"

# Later tasks skip what needs no change.
- name: Preflight | Plan what needs no other plan
  ansible.builtin.import_tasks: preflight_preview.yml

- name: Preflight | Keep the plan of each kind
  ansible.builtin.set_fact:
    __oci_group_planned: "{{ __oci_preview.previews.oci_dynamic_group }}"
    __oci_planned: "{{ __oci_preview.previews.oci_private_ip }}"
    __oci_forwarding: "{{ __oci_preview.previews.oci_vnic | default({}) }}"
    __oci_security_planned: "{{ __oci_preview.previews.oci_network_security_group | default({}) }}"

- name: Preflight | Refuse a VIP that two clusters would take from each other
  ansible.builtin.fail:
    msg: "{{ __oci_shared | join('\n') }}"
  # Once for all clusters: the filter compares the variables of every host.
  run_once: true
  when: __oci_shared | length > 0
  vars:
    __oci_shared: "{{ ansible_play_hosts_all | cloudvip.ha.oci_shared_addresses(hostvars) }}"

# The next tasks build on these plans, and run in check mode. New private IPs have no OCID yet, so `references` plans theirs again.
- name: Preflight | Plan the public IPs
  cloudvip.ha.oci_public_ip:
    compartment_id: "{{ oci_compartment_id }}"
    public_ips: "{{ __oci_public_ips }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __oci_public_ips_planned
  when: __oci_public_ips | length > 0
  vars:
    __oci_public_ips: "{{ oci_model | cloudvip.ha.oci_public_ip_requests(__oci_planned.private_ips, 'present') }}"

- name: Preflight | Plan the route rules
  cloudvip.ha.oci_route_rule:
    route_table_id: "{{ __oci_table.key }}"
    rules: "{{ __oci_table.value }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __oci_routes_planned
  loop: "{{ oci_model | cloudvip.ha.oci_route_rules(__oci_planned.private_ips, 'present') | dict2items }}"
  loop_control:
    loop_var: __oci_table
    label: "{{ __oci_table.key }}"

- name: Preflight | Plan the policies
  cloudvip.ha.oci_policy:
    name: "{{ oci_policy }}{{ __oci_policy_suffix }}"
    compartment_id: "{{ __oci_compartment }}"
    description: "{{ __oci_policy_description }}"
    statements: "{{ __oci_statements }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __oci_policies_planned
  loop: "{{ __oci_compartments }}"
  loop_control:
    loop_var: __oci_compartment
  # The preview has read the policy in the instances' compartment, which is the only one of most clusters.
  when: __oci_compartment != oci_compartment_id or __oci_same_policies | length == 0
  vars:
    __oci_same_policies: >-
      {{ __oci_preview.previews.oci_policy_info.policies
         | selectattr('description', 'eq', __oci_policy_description) | selectattr('statements', 'eq', __oci_statements) }}

- name: Preflight | Check whether policies of somebody else grant enough
  cloudvip.ha.oci_policy_info:
    compartment_id: "{{ __oci_policy.__oci_compartment }}"
    needed_permissions: "{{ oci_model | cloudvip.ha.oci_features | difference(__oci_elsewhere) | cloudvip.ha.oci_permissions }}"
    dynamic_group_id: "{{ __oci_group_planned.dynamic_group.id | default('none yet', true) }}"
    dynamic_group_name: "{{ [oci_domain, oci_dynamic_group] | select | join('/') }}"
  register: __oci_foreign_policies
  loop: "{{ __oci_policy_plans }}"
  loop_control:
    loop_var: __oci_policy
    label: "{{ __oci_policy.__oci_compartment }}"
  when: not (__oci_policy.diff.before | cloudvip.ha.oci_is_own(__oci_policy_description))
  vars:
    __oci_compartment: "{{ __oci_policy.__oci_compartment }}"

- name: Preflight | Refuse to change what somebody else has made or needs
  ansible.builtin.fail:
    msg: "{{ __oci_problems | join('\n') }}"
  when: __oci_problems | length > 0
  vars:
    __oci_problems: >-
      {{ __oci_group_planned.diff.before
         | cloudvip.ha.oci_foreign_group(oci_dynamic_group, __oci_group_description, dict(oci_nodes | zip(oci_instance_ids)), oci_compartment_id)
         + __oci_foreign_policies.results | map(attribute='missing_permissions', default=[]) | flatten | unique
         | cloudvip.ha.oci_foreign_policy(oci_policy, __oci_policy_plans | map(attribute='diff.after.statements') | flatten)
         + (__oci_security_planned.diff | default({'before': {}, 'after': {}})) | cloudvip.ha.oci_foreign_members(oci_network_security_group)
         + oci_model | cloudvip.ha.oci_foreign_routes(__oci_planned.private_ips, __oci_tables)
         + oci_model | cloudvip.ha.oci_foreign_references(__oci_preview.previews.oci_private_ip_info.private_ips | default({})) }}
    __oci_tables: >-
      {{ dict(__oci_routes_planned.results | map(attribute='__oci_table.key') | zip(__oci_routes_planned.results | map(attribute='diff.before'))) }}

---
- name: Identity | Put the cluster's instances into a dynamic group
  cloudvip.ha.oci_dynamic_group:
    name: "{{ oci_dynamic_group }}"
    compartment_id: "{{ oci_tenancy_id }}"
    domain: "{{ oci_domain | default(omit, true) }}"
    description: "{{ __oci_group_description }}"
    instance_ids: "{{ oci_instance_ids }}"
  register: __oci_group
  when:
    - __oci_group_planned.diff.before != __oci_group_planned.diff.after
    - __oci_group_planned.diff.before | cloudvip.ha.oci_is_own(__oci_group_description)

- name: Identity | Permit the dynamic group to move VIPs
  cloudvip.ha.oci_policy:
    name: "{{ oci_policy }}{{ __oci_policy_suffix }}"
    compartment_id: "{{ __oci_compartment }}"
    description: "{{ __oci_policy_description }}"
    statements: "{{ __oci_statements }}"
  loop: "{{ __oci_policy_plans | map(attribute='__oci_compartment') }}"
  loop_control:
    loop_var: __oci_compartment
    index_var: __oci_index
  when:
    # The preflight planned the policy without the new group's OCID.
    - __oci_group is not skipped or __oci_plan.before != __oci_plan.after
    - __oci_plan.before | cloudvip.ha.oci_is_own(__oci_policy_description)
  vars:
    __oci_plan: "{{ __oci_policy_plans[__oci_index].diff }}"

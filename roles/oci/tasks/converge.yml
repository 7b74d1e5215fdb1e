---
- name: Converge | Put the cluster's instances into a dynamic group
  cloudvip.ha.oci_dynamic_group:
    name: "{{ oci_dynamic_group }}"
    compartment_id: "{{ oci_tenancy_id }}"
    domain: "{{ oci_domain | default(omit, true) }}"
    description: "{{ __oci_planned.requests.dynamic_group.description }}"
    instance_ids: "{{ oci_instance_ids }}"
  register: __oci_group
  when: "'dynamic_group' in __oci_planned.requests"

- name: Converge | Plan the policies for the dynamic group
  cloudvip.ha.oci_plan:
    step: policies
    model: "{{ oci_model }}"
    compartment_id: "{{ oci_compartment_id }}"
    policy: "{{ oci_policy }}"
    whole_verbs: "{{ oci_whole_verbs | bool }}"
    compartments: "{{ __oci_planned.requests.policies }}"
    dynamic_group_id: "{{ __oci_group.dynamic_group.id | default(__oci_planned.dynamic_group_id) | default(omit, true) }}"
  register: __oci_policies
  when: "'policies' in __oci_planned.requests"

- name: Converge | Permit the dynamic group to move VIPs
  cloudvip.ha.oci_policy:
    name: "{{ __oci_policy.name }}"
    compartment_id: "{{ __oci_policy.compartment_id }}"
    description: "{{ __oci_policy.description }}"
    statements: "{{ __oci_policy.statements }}"
  loop: "{{ __oci_policies.policies | default([]) }}"
  loop_control:
    loop_var: __oci_policy
    label: "{{ __oci_policy.name }}"

- name: Converge | Reserve the private IPs
  cloudvip.ha.oci_private_ip:
    cluster: "{{ oci_model.cluster }}"
    private_ips: "{{ __oci_planned.requests.private_ips }}"
  register: __oci_reserved
  when: "'private_ips' in __oci_planned.requests"

- name: Converge | Complete the model with the private IPs
  cloudvip.ha.oci_plan:
    step: model
    model: "{{ oci_model }}"
    private_ips: "{{ __oci_reserved.private_ips }}"
  register: __oci_completed
  when: "'private_ips' in __oci_planned.requests"

# A network security group only adds to what the subnets' security lists allow, so no VNIC loses traffic by joining it.
- name: Converge | Allow the cluster's traffic between the nodes
  cloudvip.ha.oci_network_security_group:
    name: "{{ oci_network_security_group }}"
    compartment_id: "{{ oci_compartment_id }}"
    rules: "{{ __oci_planned.requests.security_group.rules }}"
    purge_rules: false
    vnic_ids: "{{ __oci_planned.requests.security_group.vnic_ids }}"
  when: "'security_group' in __oci_planned.requests"

- name: Converge | Switch off the source/destination check on routers
  cloudvip.ha.oci_vnic:
    vnic_ids: "{{ __oci_planned.requests.routers }}"
    skip_source_dest_check: true
  when: "'routers' in __oci_planned.requests"

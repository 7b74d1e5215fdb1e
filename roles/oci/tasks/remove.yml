---
- name: Remove | Delete the VIPs
  ansible.builtin.import_tasks: absent.yml

- name: Remove | Work on the controller, once for the cluster
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Remove | Find the policies and the dynamic group that the role has made
      cloudvip.ha.oci_plan:
        step: remove
        model: "{{ oci_model }}"
        nodes: "{{ oci_nodes }}"
        tenancy_id: "{{ oci_tenancy_id }}"
        compartment_id: "{{ oci_compartment_id }}"
        dynamic_group: "{{ oci_dynamic_group }}"
        domain: "{{ oci_domain | default(omit, true) }}"
        policy: "{{ oci_policy }}"
        compartments: "{{ (__oci_removable | default(__oci_planned)).compartments }}"
      register: __oci_remaining

    - name: Remove | Delete the policies
      cloudvip.ha.oci_policy:
        name: "{{ __oci_policy.name }}"
        compartment_id: "{{ __oci_policy.compartment_id }}"
        state: absent
      loop: "{{ __oci_remaining.policies }}"
      loop_control:
        loop_var: __oci_policy
        label: "{{ __oci_policy.name }}"

    - name: Remove | Delete the dynamic group
      cloudvip.ha.oci_dynamic_group:
        name: "{{ oci_dynamic_group }}"
        domain: "{{ oci_domain | default(omit, true) }}"
        compartment_id: "{{ oci_tenancy_id }}"
        state: absent
      when: __oci_remaining.dynamic_group | length > 0

    # The module fails if other machines are in the group, and names them.
    - name: Remove | Delete the network security group
      cloudvip.ha.oci_network_security_group:
        name: "{{ oci_network_security_group }}"
        compartment_id: "{{ oci_compartment_id }}"
        vnic_ids: "{{ __oci_remaining.security_group.vnic_ids }}"
        state: absent

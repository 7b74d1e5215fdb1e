---
- name: Work on the controller, once for the cluster
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Compare the cluster with the cloud, and refuse to change what belongs to others
      cloudvip.ha.oci_plan:
        step: main
        model: "{{ oci_model }}"
        nodes: "{{ oci_nodes }}"
        engine: "{{ oci_engine }}"
        tenancy_id: "{{ oci_tenancy_id }}"
        compartment_id: "{{ oci_compartment_id }}"
        instance_ids: "{{ oci_instance_ids }}"
        dynamic_group: "{{ oci_dynamic_group }}"
        domain: "{{ oci_domain | default(omit, true) }}"
        policy: "{{ oci_policy }}"
        whole_verbs: "{{ oci_whole_verbs | bool }}"
        security: "{{ oci_security | bool }}"
        security_group: "{{ oci_network_security_group }}"
      register: __oci_planned

    - name: Refuse a VIP that two clusters have
      cloudvip.ha.shared_addresses:
        plan: __oci_planned
        objects: private_ips
      run_once: true

    - name: Create what the cloud lacks
      ansible.builtin.include_tasks: converge.yml
      when: __oci_planned.requests | length > 0

    - name: Store the private IPs and the completed model
      ansible.builtin.set_fact:
        oci_private_ips: "{{ (__oci_completed if 'private_ips' in __oci_planned.requests else __oci_planned).private_ips }}"
        oci_completed_model: "{{ (__oci_completed if 'private_ips' in __oci_planned.requests else __oci_planned).completed_model }}"

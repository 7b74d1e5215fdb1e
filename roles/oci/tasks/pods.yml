---
- name: Pods | Call the cloud API from the controller, once per cluster
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Pods | Find the PODs for which a node has no VNIC
      cloudvip.ha.oci_objects:
        step: plan_pods
        connection: "{{ __oci_connection }}"
        nodes: "{{ oci_nodes }}"
        compartment_id: "{{ oci_compartment_id }}"
        cluster: "{{ oci_cluster }}"
        pods: "{{ oci_pods }}"
        generated_pods: "{{ oci_generated_pods }}"
      register: __oci_new_pods

    # Reserve the VIP addresses first, or OCI might assign one as the primary address of a new VNIC.
    - name: Pods | Reserve the addresses of new PODs
      cloudvip.ha.oci_private_ip:
        cluster: "{{ oci_cluster }}"
        private_ips: "{{ __oci_new_pods.private_ips }}"
      when: __oci_new_pods.attachments | length > 0

    - name: Pods | Attach the missing VNICs
      cloudvip.ha.oci_objects:
        step: attach_vnics
        connection: "{{ __oci_connection }}"
        compartment_id: "{{ oci_compartment_id }}"
        cluster: "{{ oci_cluster }}"
        attachments: "{{ __oci_new_pods.attachments }}"
      register: __oci_attached
      when: __oci_new_pods.attachments | length > 0

# The interface appears on the node a moment after the API reports its VNIC as attached.
- name: Pods | Wait until the nodes have the new interfaces
  cloudvip.ha.vnic_facts:
    metadata_url: "{{ oci_metadata_url }}"
  become: true
  register: __oci_vnics
  until: __oci_new_vnic_ids is subset(__oci_vnics.ansible_facts.cloudvip_vnic.vnics | selectattr('interface') | map(attribute='vnic_id') | list)
  retries: 20
  delay: 3
  vars:
    __oci_new_vnic_ids: "{{ hostvars[__oci_present_nodes | first].__oci_attached.vnic_ids[ansible_facts.cloudvip_vnic.instance_id] | default([]) }}"
  when:
    - hostvars[__oci_present_nodes | first].__oci_attached.vnic_ids is defined
    - not ansible_check_mode

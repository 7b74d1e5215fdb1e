---
# This is the first call of a run, and the API may not answer. A module prints nothing while it runs, so it tries for ten seconds, and
# this file includes itself until there is an answer. The task's name shows the progress. It fails if something else uses an address.
- name: Preflight | Plan the dynamic group, the private IPs and the nodes' VNICs{{ __oci_preview_progress }}
  cloudvip.ha.oci_preview:
    modules:
      oci_dynamic_group:
        name: "{{ oci_dynamic_group }}"
        compartment_id: "{{ oci_tenancy_id }}"
        domain: "{{ oci_domain | default(omit, true) }}"
        description: "{{ __oci_group_description }}"
        instance_ids: "{{ oci_instance_ids }}"
      oci_private_ip:
        cluster: "{{ oci_model.cluster }}"
        private_ips: "{{ oci_model | cloudvip.ha.oci_private_ip_requests }}"
      oci_network_security_group: "{{ __oci_peers if oci_security | bool else omit }}"
      oci_vnic: "{{ __oci_routers if oci_model.router else omit }}"
      oci_policy_info:
        name: "{{ oci_policy }}"
        compartment_id: "{{ oci_compartment_id }}"
      # Look now, before the nodes release VIPs that then could not be deleted.
      oci_private_ip_info: "{{ __oci_absent_vips if oci_model.absent else omit }}"
    timeout: "{{ __oci_patience }}"
  register: __oci_preview
  failed_when: >-
    __oci_preview.msg is defined and (__oci_preview.awaited is undefined or __oci_waited | int >= oci_timeout | int)
  vars:
    __oci_peers:
      name: "{{ oci_network_security_group }}"
      compartment_id: "{{ oci_compartment_id }}"
      rules: "{{ __oci_peer_rules }}"
      # Keep the rules of the previous engine, which still runs.
      purge_rules: false
      vnic_ids: "{{ __oci_primary_vnics }}"
    __oci_routers:
      vnic_ids: "{{ oci_model | cloudvip.ha.oci_forwarding_vnics }}"
      skip_source_dest_check: true
    __oci_absent_vips:
      vnic_ids: "{{ __oci_absent_vnics }}"
      unassigned: true
      addresses: "{{ oci_model.absent | map(attribute='address') }}"
      references: true

- name: Preflight | Ask the cloud again
  ansible.builtin.include_tasks: preflight_preview.yml
  when: __oci_preview.awaited is defined

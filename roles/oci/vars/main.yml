---
# The nodes that are not listed as absent. The API calls run once per cluster, delegated from the first of these nodes to the controller.
__oci_present_nodes: "{{ oci_nodes | reject('in', oci_absent_nodes) | list }}"

# The instance metadata of the first node that has reported any.
__oci_metadata: "{{ __oci_present_nodes | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic']) | select('defined') | first }}"

__oci_connection:
  config_file_location: "{{ oci_config_file | default(omit, true) }}"
  config_profile_name: "{{ oci_config_profile | default(omit, true) }}"
  auth_type: "{{ oci_auth_type | default(omit, true) }}"
  region: "{{ oci_region | default(omit, true) }}"
  endpoint: "{{ oci_endpoint | default(omit, true) }}"
  identity_endpoint: "{{ oci_identity_endpoint | default(omit, true) }}"
  ca_bundle: "{{ oci_ca_bundle | default(omit, true) }}"
  timeout: "{{ oci_timeout }}"

__oci_settings:
  tenancy_id: "{{ oci_tenancy_id }}"
  compartment_id: "{{ oci_compartment_id }}"
  instance_ids: "{{ oci_instance_ids }}"
  dynamic_group: "{{ oci_dynamic_group }}"
  domain: "{{ oci_domain }}"
  policy: "{{ oci_policy }}"
  iam: "{{ oci_iam | bool }}"
  whole_verbs: "{{ oci_whole_verbs | bool }}"
  security: "{{ oci_security | bool }}"
  network_security_group: "{{ oci_network_security_group }}"
  engine: "{{ oci_engine }}"

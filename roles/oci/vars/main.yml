---
# The nodes that the run has.
__oci_present_nodes: "{{ oci_nodes | reject('in', oci_absent_nodes) | list }}"

__oci_connection:
  config_file_location: "{{ oci_config_file | default(omit, true) }}"
  config_profile_name: "{{ oci_config_profile | default(omit, true) }}"
  auth_type: "{{ oci_auth_type | default(omit, true) }}"
  region: "{{ oci_region | default(omit, true) }}"
  endpoint: "{{ oci_endpoint | default(omit, true) }}"
  identity_endpoint: "{{ oci_identity_endpoint | default(omit, true) }}"
  ca_bundle: "{{ oci_ca_bundle | default(omit, true) }}"
  timeout: "{{ oci_timeout }}"

# For how many seconds a module waits before it returns and the next task's name says what is missing.
__oci_patience: "{{ [10, oci_timeout | int] | min }}"
__oci_waited: "{{ (now().timestamp() - __oci_waiting_since | float) | int }}"
__oci_progress: "{{ __oci_waited }} of at most {{ oci_timeout }} s,"
__oci_preview_progress: >-
  {{ '' if (__oci_preview | default({})).awaited is undefined else ', ' ~ __oci_progress ~ ' ' ~ __oci_preview.awaited }}

# The compartments in which the nodes need permissions: those of the subnets, where the addresses are, and that of the instances. Oracle does not
# document in which of them a VNIC is.
__oci_compartments: >-
  {{ ([oci_compartment_id] + ((__oci_planned | default(__oci_found)).private_ips.values() | map(attribute='compartment_id') | select | list)) | unique }}

__oci_peer_rules: "{{ oci_engine | cloudvip.ha.oci_peer_rules }}"
__oci_primary_vnics: "{{ oci_nodes | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'vnics', 0, 'vnic_id']) | list }}"
__oci_absent_vnics: "{{ oci_model.absent | map(attribute='bindings') | map('dict2items') | flatten | map(attribute='value.vnic_id') | unique }}"

# The role recognises the objects that it has made by these descriptions. Never change them.
__oci_group_description: "The nodes of the cluster {{ oci_model.cluster }}"
__oci_policy_description: "Lets the nodes of the cluster {{ oci_model.cluster }} move its addresses"

# The plans of the policies that may have to change.
__oci_policy_plans: "{{ __oci_policies_planned.results | reject('skipped') | list }}"

# For tasks that loop over compartments. The suffix keeps the names of policies unique in the tenancy.
__oci_policy_suffix: "{{ '' if __oci_compartment == oci_compartment_id else '-' ~ __oci_compartment[-8:] }}"
__oci_statements: >-
  {{ (__oci_group_planned if __oci_group is undefined or __oci_group is skipped else __oci_group).dynamic_group.id
     | cloudvip.ha.oci_statements(__oci_compartment, oci_model | cloudvip.ha.oci_features | difference(__oci_elsewhere), oci_whole_verbs | bool,
                                  oci_model.fencing_tag | default('')) }}
# The nodes fence each other, and so need no power over the instances of other compartments.
__oci_elsewhere: "{{ [] if __oci_compartment == oci_compartment_id else ['fence'] }}"

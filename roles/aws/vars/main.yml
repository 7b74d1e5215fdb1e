---
# The controller works for the cluster on behalf of the first node that is not listed as absent.
__aws_first_node: "{{ aws_nodes | reject('in', aws_absent_nodes) | first }}"

__aws_newest: "{{ __aws_completed | default(__aws_planned) }}"

__aws_connection:
  profile: "{{ aws_profile | default(omit, true) }}"
  config_file: "{{ aws_config_file | default(omit, true) }}"
  ca_bundle: "{{ aws_ca_bundle | default(omit, true) }}"
  region: "{{ hostvars[__aws_first_node].ansible_facts['cloudvip_vnic'].region }}"
  timeout: "{{ aws_timeout }}"

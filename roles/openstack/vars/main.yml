---
# The nodes that are not listed as absent. The API calls run once per cluster, delegated from the first of these nodes to the controller.
__openstack_present_nodes: "{{ openstack_nodes | reject('in', openstack_absent_nodes) | list }}"

__openstack_connection:
  cloud: "{{ openstack_cloud }}"
  config_file: "{{ openstack_config_file }}"
  region_name: "{{ openstack_region }}"
  timeout: "{{ openstack_timeout }}"

__openstack_settings:
  cluster: "{{ openstack_cluster }}"
  security: "{{ openstack_security | bool }}"
  security_group: "{{ openstack_security_group }}"

__openstack_extra_settings:
  external_network: "{{ openstack_external_network }}"
  problems: "{{ __openstack_credential.problems | default([]) }}"
__openstack_all_settings: "{{ __openstack_settings | combine(__openstack_extra_settings) }}"

---
# The nodes that are not listed as absent. The controller works for the cluster on behalf of the first one.
__openstack_present_nodes: "{{ openstack_nodes | reject('in', openstack_absent_nodes) | list }}"

__openstack_connection:
  cloud: "{{ openstack_cloud | default(omit, true) }}"
  config_file: "{{ openstack_config_file | default(omit, true) }}"
  region_name: "{{ openstack_region | default(omit, true) }}"
  timeout: "{{ openstack_timeout }}"

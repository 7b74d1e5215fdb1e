---
# The first node that is not listed as absent. The API calls run once per cluster, delegated from this node to the controller.
__aws_first_node: "{{ aws_nodes | reject('in', aws_absent_nodes) | first }}"

__aws_connection:
  profile: "{{ aws_profile }}"
  config_file: "{{ aws_config_file }}"
  ca_bundle: "{{ aws_ca_bundle }}"
  region: "{{ hostvars[__aws_first_node].ansible_facts['cloudvip_vnic'].region }}"
  timeout: "{{ aws_timeout }}"

__aws_settings:
  route_tables: "{{ aws_route_tables }}"
  security: "{{ aws_security | bool }}"
  iam: "{{ aws_iam | bool }}"
  disposable_instance_store: "{{ aws_disposable_instance_store | bool }}"
  node_endpoint: "{{ aws_node_endpoint }}"

---
pacemaker_model: "{{ cloudvip_model }}"
pacemaker_nodes: "{{ cloudvip_nodes }}"
pacemaker_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
# A node that the same run removes from the cluster.
pacemaker_leaving_node: ""
pacemaker_revisions: "{{ pacemaker_model | cloudvip.ha.vip_revisions }}"
pacemaker_profile: "{{ pacemaker_model.profile | default('balanced') }}"
pacemaker_fencing: "{{ pacemaker_model.fencing | default('none') }}"

# Where the nodes reach the quorum device, if the cluster has one.
pacemaker_quorum_address: "{{ hostvars[__pacemaker_quorum_device].ansible_host | default(__pacemaker_quorum_device) }}"

pacemaker_token: "{{ __pacemaker_profiles[pacemaker_profile].token }}"
# With more than two nodes, the consensus must exceed the token. With two, less is safe and detects a silent node in half the time.
# Beside a quorum device, whose daemon decides a quarter of a second later, two nodes wait that much less for each other.
pacemaker_consensus: >-
  {{ pacemaker_token | int * 12 // 10 if pacemaker_nodes | length != 2 else
     [pacemaker_token | int * 3 // 10 - (250 if __pacemaker_quorum_device else 0), pacemaker_token | int * 3 // 20] | max }}
# With fencing, the majority of three and more nodes switches off whoever has not joined by then, such as a node that boots slowly.
pacemaker_dc_deadtime: >-
  {{ 60 if pacemaker_fencing != 'none' and pacemaker_nodes | length > 2 else __pacemaker_profiles[pacemaker_profile].dc_deadtime }}

# The packages of the shells have the same names.
pacemaker_shell: pcs
pacemaker_pcs_password: ""

pacemaker_properties: {}
pacemaker_resource_defaults: {}
pacemaker_wait_timeout: 120
pacemaker_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

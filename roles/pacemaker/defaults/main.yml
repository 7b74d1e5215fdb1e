---
pacemaker_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
pacemaker_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
pacemaker_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
# The node that this run removes from the cluster, if any.
pacemaker_leaving_node: ""
pacemaker_revisions: "{{ pacemaker_model | cloudvip.ha.vip_revisions }}"
pacemaker_profile: "{{ pacemaker_model.profile | default('balanced') }}"
pacemaker_fencing: "{{ pacemaker_model.fencing | default('none') }}"

# The address at which the nodes reach the quorum device, if the cluster has one.
pacemaker_quorum_address: "{{ hostvars[__pacemaker_quorum_device].ansible_host | default(__pacemaker_quorum_device) }}"

pacemaker_token: "{{ __pacemaker_profiles[pacemaker_profile].token }}"
# With more than two nodes, the consensus timeout must exceed the token timeout. With two, a shorter one is safe and halves the time to detect a dead
# node. A quorum device delays the decision by 250 ms, so a pair with one gets a consensus timeout that is up to 250 ms shorter.
pacemaker_consensus: >-
  {{ pacemaker_token | int * 12 // 10 if pacemaker_nodes | length != 2 else
     [pacemaker_token | int * 3 // 10 - (250 if __pacemaker_quorum_device else 0), pacemaker_token | int * 3 // 20] | max }}
# With fencing and three or more nodes, the quorate nodes fence any node that has not joined within dc-deadtime. 60 s lets a slow node boot.
pacemaker_dc_deadtime: >-
  {{ 60 if pacemaker_fencing != 'none' and pacemaker_nodes | length > 2 else __pacemaker_profiles[pacemaker_profile].dc_deadtime }}

# The cluster shell to install, pcs or crmsh. The value is also the name of its package.
pacemaker_shell: pcs
pacemaker_pcs_password: ""

pacemaker_totem: {}
pacemaker_properties: {}
pacemaker_resource_defaults: {}
pacemaker_wait_timeout: 120
pacemaker_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

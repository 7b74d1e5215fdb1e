---
# Defaults derived from the inventory. Host variables, and the group_vars of any group except `all`, override them.
cloudvip_cluster: "{{ group_names | cloudvip.ha.cluster_of(groups, hostvars=hostvars | default(none)) }}"
cloudvip_nodes: "{{ groups[group_names | cloudvip.ha.cluster_of(groups, hostvars=hostvars | default(none))] }}"

# The cluster's nodes without those in cloudvip_absent_nodes. That list is parsed with a regex, because `-e` passes it as a string.
cloudvip_wanted_nodes: "{{ cloudvip_nodes | reject('in', cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+')) }}"

# The condition of a step that must not begin after a node of the cluster has failed. It is false on absent nodes, and once a play has ended a peer.
__cloudvip_all_nodes_in_play: "{{ inventory_hostname in cloudvip_present_nodes and cloudvip_present_nodes is subset(ansible_play_hosts) }}"

# The properties of the cluster's cloud that the playbooks read, such as the name of its role.
__cloudvip_cloud: "{{ cloudvip_cloud | default('') | cloudvip.ha.cloud_record }}"

# The model (the validated description of the cluster) that all roles read. The role `node` builds it on the first present node, and the cloud's role
# adds the cloud's IDs there.
cloudvip_newest_model: >-
  {{ [__cloudvip_cloud.name ~ '_completed_model', 'node_built_model']
     | map('extract', hostvars[cloudvip_present_nodes[0]]) | select('defined') | first | default({}) }}

# Ansible re-evaluates a variable whenever a task reads it, so site.yml caches these two variables as facts.
cloudvip_present_nodes: "{{ cloudvip_wanted_nodes }}"
cloudvip_model: "{{ cloudvip_newest_model }}"

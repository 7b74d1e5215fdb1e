---
# Derived from the inventory, whose host variables, and group_vars for any group except `all`, override these.
cloudvip_cluster: "{{ group_names | cloudvip.ha.cluster_of(groups, hostvars=hostvars | default(none)) }}"
cloudvip_nodes: "{{ groups[group_names | cloudvip.ha.cluster_of(groups, hostvars=hostvars | default(none))] }}"

# The nodes that this run does not leave out. `-e` makes a text of the list.
cloudvip_wanted_nodes: "{{ cloudvip_nodes | reject('in', cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+')) }}"

# What the playbooks need to know about the cluster's cloud.
__cloudvip_cloud: "{{ cloudvip_cloud | default('') | cloudvip.ha.cloud_record }}"

# The model that all roles read. The role `node` builds it on the first node that is present; the cloud's role completes it there.
cloudvip_newest_model: >-
  {{ [__cloudvip_cloud.name ~ '_completed_model', 'node_built_model']
     | map('extract', hostvars[cloudvip_present_nodes[0]]) | select('defined') | first | default({}) }}

# Ansible works a variable out again whenever a task reads it. So site.yml keeps these two as facts.
cloudvip_present_nodes: "{{ cloudvip_wanted_nodes }}"
cloudvip_model: "{{ cloudvip_newest_model }}"

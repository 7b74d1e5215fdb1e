---
# This file outranks the inventory's group_vars/all, so it must not set a variable that users may set. tasks/cluster_facts.yml has those defaults.

# The condition of a step that must not begin after a node of the cluster has failed. It is false on absent nodes, and once a play has ended a peer.
__cloudvip_all_nodes_in_play: "{{ inventory_hostname in cloudvip_present_nodes and cloudvip_present_nodes is subset(ansible_play_hosts) }}"

# The properties of the cluster's cloud that the playbooks read, such as the name of its role.
__cloudvip_cloud: "{{ cloudvip_cloud | default('') | cloudvip.ha.cloud_record }}"

# Facts replace these two: the model (the validated description of the cluster) that all roles read, and the nodes that are not absent. Ansible
# evaluates a task's loop even if a `when` on the playbook's import has skipped the task that sets them.
cloudvip_model: {}
cloudvip_present_nodes: []

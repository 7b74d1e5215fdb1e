---
DOCUMENTATION:
  name: cluster_of
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Return the name of a host's cluster
  description:
    - An inventory has one group below C(cloudvip) for each cluster. Returns the one that contains the host.
    - Fails if none of these groups contains the host, or several do.
  positional: _input, groups, root, hostvars
  options:
    _input:
      description: The host's C(group_names).
      type: list
      elements: str
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    root:
      description: The group that holds the hosts of all clusters.
      type: str
      default: cloudvip
    hostvars:
      description:
        - The C(hostvars) of Ansible, which tell how the groups are nested. If several groups contain the same hosts, the cluster is
          the innermost one below O(root).
      type: dict
      version_added: "0.1.0"
EXAMPLES: |
  cloudvip_cluster: "{{ group_names | cloudvip.ha.cluster_of(groups, hostvars=hostvars) }}"
RETURN:
  _value:
    description: The name of the group.
    type: str

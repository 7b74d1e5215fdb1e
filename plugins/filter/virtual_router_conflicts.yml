---
DOCUMENTATION:
  name: virtual_router_conflicts
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List virtual routers with the same id as one of another cluster
  description:
    - Kept for compatibility; the roles do not use it.
    - For clusters with the engine keepalived. Two of them with nodes in the same subnet may not use the same virtual router id. Each
      conflict names both clusters and VIP groups.
    - Usually such clusters do not disturb each other, because each sends its adverts only to its own nodes and ignores others. But an
      address may pass from a node of one cluster to a node of the other. A node that has not learned of it then accepts the other
      cluster's master as its own, and its group may lose its holder.
    - Nodes do not know the OCIDs of their subnets. So two subnets of a tenancy and region with the same network, as in two VCNs, count
      as one, unless both clusters have a node with the same address.
  positional: _input, others
  options:
    _input:
      description: The virtual routers of the cluster, from P(cloudvip.ha.virtual_routers#filter).
      type: dict
      required: true
    others:
      description: The virtual routers of each cluster of the inventory. The list may include the cluster itself.
      type: list
      elements: dict
      required: true
EXAMPLES: |
  - name: Refuse ids that another cluster uses
    ansible.builtin.assert:
      that: problems | length == 0
      fail_msg: "{{ problems | join('; ') }}"
    vars:
      problems: "{{ routers | cloudvip.ha.virtual_router_conflicts(of_all_clusters) }}"
RETURN:
  _value:
    description: The conflicts.
    type: list
    elements: str

---
DOCUMENTATION:
  name: pacemaker_resources
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the cluster resources that serve the VIP groups
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the options O(cloudvip.ha.pacemaker_cib#module:resources), O(cloudvip.ha.pacemaker_cib#module:locations)
      and O(cloudvip.ha.pacemaker_cib#module:purge_agent) for a model, one resource for each VIP group, and one for the
      fencing.
    - Services that follow a VIP group add resources, O(cloudvip.ha.pacemaker_cib#module:groups),
      O(cloudvip.ha.pacemaker_cib#module:colocations) and O(cloudvip.ha.pacemaker_cib#module:orders).
    - With these options, the module removes the resources of groups that are no longer in the model.
  positional: _input, revisions
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    revisions:
      description: For each group the revision of its addresses.
      type: dict
      required: true
    units:
      description: What C(systemctl show) says on each node of the services' units. The cluster gives them the time that systemd does.
      type: list
      elements: str
      default: []
      version_added: "0.2.0"
EXAMPLES: |
  - name: Push the VIP groups
    cloudvip.ha.pacemaker_cib:
      resources: "{{ plan.resources }}"
      locations: "{{ plan.locations }}"
      purge_agent: "{{ plan.purge_agent }}"
    vars:
      plan: "{{ cloudvip_model | cloudvip.ha.pacemaker_resources(revisions={'main': '0f3c2a9b71de'}) }}"
RETURN:
  _value:
    description: The options for the module.
    type: dict
    contains:
      properties:
        description: The cluster properties that the fencing needs, besides C(stonith-enabled).
        type: dict
      resources:
        description: The resources.
        type: list
      locations:
        description: The preferences for nodes.
        type: list
      groups:
        description: The services of each VIP group that move together.
        type: list
      colocations:
        description: Services and groups of them that run where a VIP group is.
        type: list
      orders:
        description: Services and groups of them that start after a VIP group.
        type: list
      alerts:
        description: The program that notes lost nodes.
        type: list
      purge_prefix:
        description: The beginning of the ids of services. The module removes those that the model no longer has.
        type: str
      purge_agent:
        description: The agent whose other resources the module removes.
        type: str

---
DOCUMENTATION:
  name: pacemaker_membership
  version_added: "0.1.0"
  short_description: Compare what the nodes of a Pacemaker cluster know about it
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: For each node what M(cloudvip.ha.pacemaker_info) has returned there.
      type: dict
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    mark:
      description: The text with which the role P(cloudvip.ha.pacemaker#role) marks its C(corosync.conf). Files of older versions are recognised too.
      type: str
      required: true
    leaving:
      description: A node that the same run removes. Any other member that runs and is not in the inventory is a problem.
      type: str
      default: ""
      version_added: "0.2.0"
    device:
      description: The address of the model's quorum device.
      type: str
      default: ""
      version_added: "0.4.0"

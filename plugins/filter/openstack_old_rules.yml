---
DOCUMENTATION:
  name: openstack_old_rules
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List the rules of a security group that only the previous engine needed
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the option O(cloudvip.ha.openstack_security_group#module:rules) that removes the rules of other engines from a cluster's group.
    - Rules that somebody else has added stay.
  positional: _input
  options:
    _input:
      description: The rules of the group, as M(cloudvip.ha.openstack_security_group) returns them.
      type: list
      elements: dict
      required: true
    engine:
      description: The engine of the cluster.
      type: str
      choices: [pacemaker, keepalived, external]
      required: true
EXAMPLES: |
  - name: Remove what Pacemaker needed
    cloudvip.ha.openstack_security_group:
      name: cloudvip-web
      cluster: web
      rules: "{{ planned.security_group.rules | cloudvip.ha.openstack_old_rules(engine='keepalived') }}"
      purge_rules: false
RETURN:
  _value:
    description: The rules.
    type: list
    elements: dict

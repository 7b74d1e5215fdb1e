---
DOCUMENTATION:
  name: drill_plan
  version_added: "0.2.0"
  short_description: Plan a drill of a cluster
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, answers
  options:
    _input:
      description: The nodes of the cluster.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    answers:
      description: The variable in which each node has the result of C(cloudvip status --json).
      type: str
      required: true
    kind:
      description:
        - What happens to the holder. C(move) has the engine move the group, C(stop) stops the engine, C(freeze) makes its programs
          stand still, C(reboot) reboots the node, and C(link) takes an interface down.
        - C(assumptions) is C(move) in a cluster in Oracle Cloud or AWS.
      type: str
      choices: [move, stop, freeze, reboot, assumptions, link]
      default: move
    group:
      description: The VIP group. By default the first one that a node holds.
      type: str
      default: ""
    prober:
      description: The host that pings the VIPs.
      type: str
      default: ""
    flows:
      description: >-
        Addresses behind the cluster, which the prober pings as well. As a list, or as a text with commas.
      type: raw
      default: []
    connections:
      description: How many TCP connections the prober holds open to the server.
      type: int
      default: 0
      version_added: "0.2.0"
    server:
      description: The host behind the cluster at which these connections end.
      type: str
      default: ""
      version_added: "0.2.0"
    interface:
      description: The interface that C(link) takes down. By default the interface of the group's first VIP.
      type: str
      default: ""
      version_added: "0.4.0"

---
argument_specs:
  main:
    short_description: Keep the VIP groups on the leader of an external election
    description:
      - Run it on all nodes of a cluster at once. It first stops Pacemaker and keepalived, and keeps the VIPs where they are until the elector
        has been queried.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      external_model: &model
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
  vips:
    short_description: Apply changes of the VIP groups on their holder
    description:
      - The part of C(main) that a change of VIPs needs.
    author: The cloudvip authors
    version_added: "0.2.0"

---
argument_specs:
  main:
    short_description: Apply changes of the VIP groups on their holder, and print the resources that the cluster lacks
    description:
      - Run it on all nodes of a cluster at once. It only reads the CIB, and never starts or stops Pacemaker.
      - Sets the fact C(existing_pacemaker_awaits_holder), which is true while a VIP with a public IP has no resource.
    author: The cloudvip authors
    version_added: "0.7.0"
    options: &options
      existing_pacemaker_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
  vips:
    short_description: Do the same as C(main)
    description:
      - A change of VIPs needs all of C(main).
    author: The cloudvip authors
    version_added: "0.7.0"
    options: *options
  preflight:
    short_description: Refuse a change that would break a resource of the cluster, or close its ports
    description:
      - It changes nothing.
    author: The cloudvip authors
    version_added: "0.7.0"
    options: *options

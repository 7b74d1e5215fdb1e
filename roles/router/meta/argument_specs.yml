---
argument_specs:
  main:
    short_description: Set up the routes, SNAT and isolation of a router, and share its connections
    description:
      - Run it after the role C(vip_agent), whose program and configuration it uses.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      router_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
  prepare:
    short_description: Install the packages of a router
    description:
      - Run it before the role C(vip_agent), whose trial of a new configuration needs C(nft) to check the rules.
    author: The cloudvip authors
    version_added: "0.4.0"
    options:
      router_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
  apply:
    short_description: Apply the routes and the nftables table of the agent's configuration
    description:
      - It is the last step of C(main), and is enough on a router whose services are set up.
    author: The cloudvip authors
    version_added: "0.10.0"
  close:
    short_description: Stop forwarding traffic that needs SNAT or isolation
    description:
      - Run it before C(remove) on a node that leaves its cluster. The effect lasts until the next boot.
    author: The cloudvip authors
    version_added: "0.3.0"
  remove:
    short_description: Remove the routes, SNAT and isolation, and stop the connection sync
    description:
      - The packages stay.
    author: The cloudvip authors
    version_added: "0.2.0"

---
argument_specs:
  main:
    short_description: Let keepalived decide which node serves each VIP group
    description:
      - Run it on all nodes of a cluster at once.
      - A running keepalived reads changes without a restart. A run never moves a VIP, even when keepalived replaces Pacemaker.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: &main
      keepalived_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      keepalived_nodes: &nodes
        description: The cluster's nodes by inventory name. A group without preferred nodes starts on the first node that is up.
        type: list
        elements: str
      keepalived_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
        version_added: "0.2.0"
      keepalived_profile:
        description: How quickly the cluster fails over when a node stops responding. Sets the two timers below. By default C(cloudvip_profile).
        type: str
        choices: [fast, balanced, tolerant]
      keepalived_advert_int:
        description:
          - Time between two adverts of a master, in seconds. From 0.01 to 40.95. By default from the profile.
          - If the keepalived of a node does not support C(down_timer_adverts), all nodes use a third of the time after which a silent master
            is replaced.
        type: float
      keepalived_down_timer_adverts:
        description: After how many missing adverts the other nodes replace a master. From 2 to 100. By default from the profile.
        type: int
      keepalived_startup_delay:
        description: How long keepalived listens after its start before it takes part, in seconds. From 0 to 900.
        type: int
        default: 2
      keepalived_preempt_delay:
        description:
          - Seconds after which a preferred node takes its group back from a less preferred one. From 0 to 1000.
          - With null, the group stays until its node fails.
        type: int
  vips:
    short_description: Apply changed VIP groups to a running keepalived
    description:
      - The part of C(main) that a change of VIPs needs. Run it on nodes on which C(main) has set keepalived up, after C(preflight).
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *main
  preflight:
    short_description: Refuse to replace an unmanaged keepalived setup, or lines added to keepalived.conf by hand
    description:
      - Run it before anything is changed. It changes nothing itself. The error says what would be lost, and how to go on.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      keepalived_nodes: *nodes
      keepalived_absent_nodes: *absent_nodes
  check_user:
    short_description: Create the user that runs the health checks
    description:
      - The role C(vip_agent) calls it, so that this user can read the checks before keepalived starts.
    author: The cloudvip authors
    version_added: "0.9.0"
  retire:
    short_description: Stop keepalived without moving a VIP
    description:
      - Run it before another engine starts. Every node keeps the VIPs that it serves.
      - Does nothing to a keepalived that this role has not set up.
    author: The cloudvip authors
    version_added: "0.1.0"
  remove:
    short_description: Stop keepalived and remove its configuration
    description:
      - Every node keeps the VIPs that it serves. Does nothing to a keepalived that this role has not set up. The package stays, and so do your
        files in C(conf.d).
    author: The cloudvip authors
    version_added: "0.2.0"

---
major_changes:
  - >-
    ``cloudvip explain FROM TO:PORT`` follows one connection through a node, and names what stops it. ``playbooks/explain.yml``
    asks all nodes, and adds the cloud's routes and security rules.
  - >-
    The verdict judges a node's firewall by real packets in a private copy of its network, and names the rule that drops them.
    It now also covers the cluster's outgoing traffic and each entry of a customer's filter.
minor_changes:
  - Routers clamp the MSS of TCP to the MTU of the routes.
  - >-
    With ``cloudvip_log_drops: true``, routers log what a filter, the isolation or the check of the source drops.
  - A run says how to exempt the nodes from sshguard, fail2ban and CrowdSec.
bugfixes:
  - A reverse path filter in the table ``raw`` no longer cuts mapped customers off.
  - >-
    The verdict fails if ``routes`` has a route for other customers' addresses, but none for a customer's ``mapped_to``.

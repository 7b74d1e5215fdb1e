---
minor_changes:
  - >-
    Routers - XFRM policies keep a router closed while its nftables table is missing. They replace the table's
    undeletable copy and the routing rules of priority 1, and need the kernel module ``xfrm_user``. After
    ``nft flush ruleset``, forwarding pauses until the service has loaded the table again.
bugfixes:
  - >-
    Routers - somebody else's route, routing rule or firewall rule for some networks is a warning. It no longer moves the
    VIPs or blocks a run, and the repair no longer overwrites a route that has the metric 7000.
  - Routers - a probe that times out makes the verdict unknown, and no longer counts as a missing table or a stopped conntrackd.
  - Routers - nftables rules that were saved to any file load again, and nftables 1.0 lists the tables as valid JSON.
  - Routers - SSH and heartbeats arrive on nodes whose local routing table does not have priority 0.

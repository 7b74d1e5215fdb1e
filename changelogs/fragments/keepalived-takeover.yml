---
bugfixes:
  - A run with ``--check`` now plans the takeover of addresses from a running keepalived, and names what the inventory lacks.
    It was refused.
  - With keepalived, a move or a failover within a minute of a cluster's first run left the VIPs on two nodes for the rest of
    that minute. So did a move right after a reload, for some seconds.

---
major_changes:
  - >-
    Each VIP is served or pending by itself. A detached POD, a lost link or a VIP that the cloud refuses no longer stops the other VIPs
    of its group, and a group moves only to a node that may serve more.
minor_changes:
  - >-
    The metric ``cloudvip_vip_pending``, and ``pending_cause`` in the status, say which VIP is pending and why. The alert
    ``CloudvipVipPending`` uses that metric, so load the new ``alerts.yml`` after the upgrade.
  - The hooks' event ``missing`` is sent for every pending VIP, with its reason.
  - Moves, maintenance and updates work while all nodes lack the same interface.
  - A router has an ``unreachable`` route for each routed network, so that its packets never follow the default route.
  - >-
    ``keepalived.conf`` has no ``track_interface``, and the key ``tracked`` of the filter ``keepalived_instances`` is empty.
    The agent watches the links.
bugfixes:
  - While the cloud's API is down, the last holder serves again after a failed check or a reboot.
  - With ``existing_pacemaker``, a restart on the same node succeeds while the API is down.
  - A renamed group keeps its addresses if the cloud's answer is stale, or another machine has one of its VIPs.
  - With keepalived, a master that has lost its group in a split claims it again as soon as all peers report that they do not hold it.

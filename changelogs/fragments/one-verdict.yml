---
minor_changes:
  - status - show the services and where they run. ``cloudvip status`` also shows those with a resource agent.
  - vip_agent - ``cloudvip doctor`` also tries the runtime directory, the locks, IPv6 and the resource agent, and says
    which node this one does not hear, and whether its own firewall is the cause.
bugfixes:
  - site, vips - fail if no second node would take over, unless the others are absent, in standby or in maintenance.
  - status - end with 0 only if the last line is "All is well".
  - vip_agent - ``cloudvip status``, ``cloudvip doctor`` and ``cloudvip_takeover_ready`` give the same verdict. Both commands
    end with 1 if the node would not take over, also for a failing health check; ``status --json`` still ends with 0.
    ``status`` and the metrics try the cloud's calls of a takeover every 10 minutes, without moving a VIP.
  - keepalived - a node that kept off because it did not hear the master is a backup again as soon as it does.

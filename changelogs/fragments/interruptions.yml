---
bugfixes:
  - A VIP that moves to a new group fails over with its old one until the engine knows the new one. After an interrupted run, no node took it over.
  - The playbook ``vips`` stops before it switches the engine if another run has taken the cluster's lock.
  - pacemaker role - the entry point ``forget`` refuses a node whose corosync still runs.
  - pacemaker role - the members learn of a new node only when it has its packages. A pair could not fail over while a third node installed them.
  - The interface of a removed POD stays configured until the engine has let go of it. After an interrupted run and a reboot, keepalived stayed in FAULT.
  - While the engine does not know a split or renamed VIP group yet, ``cloudvip doctor`` and ``status`` report an unfinished run,
    and no longer that the node would not take over. Planned moves are refused until a run has finished the change.
  - Routers go on sharing their connections when their VIP group is renamed. They stopped until ``cloudvip-sync`` was restarted.
  - A node configures the interface of a new POD, and the rule of a new VIP, as soon as it has the new ``config.json``.
    After an interrupted run, it was unfit for up to 30 s.
  - The routing rules and tables that a removed VIP or POD leaves behind for a moment are a warning of ``cloudvip doctor``, and no failure.

---
bugfixes:
  - A VIP that moves to a new group fails over with its old one until the engine knows the new one. After an interrupted run, no node took it over.
  - The playbook ``vips`` stops before it switches the engine if another run has taken the cluster's lock.
  - pacemaker role - the entry point ``forget`` refuses a node whose corosync still runs.
  - pacemaker role - the members learn of a new node only when it has its packages. A pair could not fail over while a third node installed them.
  - The interface of a removed POD stays configured until the engine has let go of it. After an interrupted run and a reboot, keepalived stayed in FAULT.

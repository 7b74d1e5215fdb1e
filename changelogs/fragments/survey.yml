---
minor_changes:
  - A run compares each node with all roles at once, and plays none of them in a cluster that differs in nothing and is well.
  - One run at a time changes, updates or removes a cluster. A second one is refused.
  - The summary of a run also names VIP groups, and the changes in the cloud.
bugfixes:
  - A service goes on running on the node whose VIPs a run takes over. It was stopped there until the engine had started.
  - A router keeps its SNAT and isolation until the trial of a configuration without them has passed.
  - Pacemaker's new configuration is proved before any node gets its own. A renamed group can fail over at each step of the run.
  - If a run is killed after it has written a file, the next one reloads keepalived and the services of cloudvip.
  - "``fence_agent.yml`` refuses the nodes of a cloudvip cluster, whose program it replaced without a trial."
  - The summary names the clone of a node as a new node.
  - A cluster can fail over while a POD is being added. Its new interfaces were down when their VIP was configured.
  - A node can be removed from a cluster that has routes, PODs or a public IP. The run took the cluster for its own rival.

---
bugfixes:
  - update - The hand-over waits for a service as long as the cluster gives it to stop and to start, and names it. So does C(remove_node).
  - update - A node stops its engine before its packages change, and starts it when a takeover would work. A cluster whose quorum device does
    not answer is refused. The run ends with a line for each node.
  - update - On Enterprise Linux, the run installs C(dnf-plugins-core), and fails if dnf cannot say whether the node has to reboot.
  - pacemaker - On Ubuntu, the role installs C(resource-agents-extra) if a service needs it. An agent that is still missing then is refused.
  - pacemaker - The host of the quorum device gets its package from the repositories of its own distribution.

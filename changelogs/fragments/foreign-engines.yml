---
bugfixes:
  - playbooks - A keepalived, corosync or Pacemaker of somebody else that runs or starts at boot is refused before anything changes, with
    what it serves. Beside the other engine it goes on running, also through teardown and the removal of a node.
  - pacemaker - The entry point C(preflight) changes nothing. A machine that the cluster has removed is stopped later, by C(rejoin) or C(main).
  - playbooks - The interfaces of new PODs are attached only after the running cluster has accepted the change.

---
minor_changes:
  - Each node keeps a record of what the roles have written and replaced. ``teardown.yml``, ``remove_node.yml`` and the entry points ``remove`` put
    back what was there, and the playbooks list what they have found left. They also remove the user ``keepalived_script`` and Oracle's CLI in ``/opt``.
bugfixes:
  - The removal of a cluster or a node no longer deletes other people's files with ``cloudvip`` in their name, nor a corosync key that the role has not
    made. It leaves no failed units and, if firewalld can be reloaded without harm, no empty policies.
  - teardown - removes a Pacemaker cluster that has ``cloudvip_services``, and refuses one with any resource of yours.

---
minor_changes:
  - >-
    A run replaces corosync's key without a restart if a node has ``/etc/corosync/authkey.new``. See "A new corosync key" in
    ``docs/operations.md``.

---
major_changes:
  - >-
    The nodes store the applied model in ``/etc/cloudvip/model.json``. The list of a run's changes is the difference to it, with
    the old and the new value of each change.
  - >-
    A run that would take service away or open something because a line is missing is refused with the whole list.
    ``-e cloudvip_confirm=CODE`` from the refusal makes exactly those changes, so a ``git revert`` is one more command.
minor_changes:
  - A mistake in the inventory no longer blocks ``status``, ``explain``, ``move``, ``maintenance``, ``doctor``, ``update`` or ``teardown``.
  - The command of a check, a hook or a test may be a list. Special characters inside an argument are no longer refused.
  - ``null`` is the default of an optional key, except for ``isolated``, ``mapped_to``, ``inbound`` and ``outbound``.
breaking_changes:
  - >-
    With fencing, every service now waits until a lost holder is off, and so do the VIPs of its group. For the former, faster
    failover of a service that may run twice, such as a proxy, write ``may_run_twice: true``.
  - >-
    Deleting the last line of ``networks``, ``ports``, ``routes`` or ``cloudvip_checks`` is refused. Write ``[]``. Removing more
    than five networks in one run needs the printed consent.
  - >-
    Deleting the line of ``cloudvip_quorum_device``, ``cloudvip_fencing_tag``, ``cloudvip_profile``, ``cloudvip_sync_connections``,
    ``group``, ``mtu``, ``via``, ``nsg_ids``, or a service's ``check``, ``options`` or ``timeouts`` is refused, and so is that of any
    other setting whose loss costs service. Write the new value, such as ``""``, or add the printed consent.
  - A mount's ``options`` with ``password=`` or ``secret=`` are refused. Use ``credentials=`` or ``secretfile=``.
  - An elector's URL with ``?auth=`` is refused. Log in with ``cloudvip_elector_tls``.
  - An option in ``pacemaker_totem`` that the nodes' corosync would ignore is refused. Remove it.
  - The fact ``cloudvip_vnic`` has ``applied_model`` in place of ``health_checks``.
security_fixes:
  - The model and the facts no longer have a digest of a command's arguments, from which a short password could be guessed.
  - A network no longer loses its filter unnoticed while it moves to another VIP or gets another prefix.
bugfixes:
  - With fencing, a database no longer starts before the silent holder is off.
  - A customer's name may have spaces, quotes, colons and accents.
  - A run fails if ``cloudvip_fencing_tag`` has ended the nodes' permission to fence. Oracle lists that as unsupported.
  - A teardown ends a router's forwarding at once.
  - Renaming a service no longer restarts it under Pacemaker.
  - A healthy node is no longer reported as unreachable with "Broken pipe".

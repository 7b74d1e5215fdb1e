---
minor_changes:
  - Web hooks and hook commands use the node's proxy, from ``http_proxy``, ``https_proxy``, ``all_proxy`` and ``no_proxy`` in
    ``/etc/environment``. If a node sets a proxy there and has to reach a hook directly, add the hook's host to ``no_proxy``.
  - A failed call of OCI, AWS or OpenStack ends with ``(request-id ID)`` in the journal, which replaces ``(opc-request-id ID)``.
    A claim that succeeds after retries logs one of the errors as ``retried``.
  - A run refuses a router whose kernel lacks a netfilter module, and the trial has the kernel check a new nftables table.
  - In Oracle Cloud, the proof of a takeover also tries the permission to give an unassigned VIP its first VNIC.
bugfixes:
  - An unexpected exception on a node is reported with its type, message and location, and without secrets. One in a thread
    no longer looks like a timeout, and one in an audit causes no failover.
  - The nodes take a missing field or a new power state in a cloud's response for unknown, and name the call and the field.
  - The playbook ``update.yml`` no longer returns a node to service whose ``cloudvip doctor`` has crashed.
  - The remedies of ``cloudvip doctor`` name throttling and a full disk, and no longer guess the name of the dynamic group.
  - The column ``SINCE`` of ``status.yml`` no longer restarts when a held VIP gets a route or is claimed again.
  - The interface of the default route stays with NetworkManager, also if NetworkManager has generated its profile.

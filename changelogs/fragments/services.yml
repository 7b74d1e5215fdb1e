---
minor_changes:
  - With services, a run sets Pacemaker's ``load-threshold`` to ``10000%``, as with fencing. To keep your own value, put it into ``pacemaker_properties``.
  - >-
    A service's new key ``files`` lists the files that must be equal on all nodes. The verdict no longer searches ``/etc/UNIT`` and the paths
    in configuration files, so list your configuration and certificates there.
  - "``cloudvip_forwarding: none`` keeps a proxy with VIPs in two subnets from becoming a router."
  - The verdict prints each untested thing on a line of its own. ``cloudvip status --json`` has the new key ``failed_services``.
  - >-
    The verdict fails for a ``Filesystem`` that a boot would mount, that has turned read-only, or whose device a standby lacks. A planned move
    names the processes that use the disk, and is refused for a terminal session.
bugfixes:
  - The service ``cloudvip-health`` stayed stopped after ``/etc/cloudvip/config.json`` had been missing for a few seconds.
  - A service that systemd restarts in a loop fails over. The cluster cuts a ``RestartSec`` of more than 6 s short.
  - >-
    With Pacemaker, a failure during a slow start or stop is no longer lost, and a service's second failure within ten minutes moves its group.
  - >-
    A planned move fails, and the group returns, if an essential service does not stay up on the target. Maintenance, updates and giving way
    avoid a node on which its last start has failed.
  - "With Pacemaker, a service with ``essential: false`` starts after the essential services before it, and restarts with them."
  - "With keepalived, a failed service with ``essential: false`` is restarted."
  - A run postpones the reload of corosync while the quorum is forced or depends on the quorum device. The reload stopped all VIPs.
  - In a pair with a quorum device, a holder that cannot send loses its quorum as soon as with 0.4.0.
  - A ``test`` that needs the VIP or the disk, such as ``nginx -t``, no longer fails a healthy standby.
  - The playbooks fail for a standby on which a service's port is taken or closed.
  - A Patroni replica that does not stream is a defect. A synchronous replica of Patroni before 3.0.2 is no longer a failure.
  - The verdict notices an elector that is disabled at boot, and fails for a replica whose database port is closed.
  - A single crash of a service, and a claim during a short isolation, no longer stand as failures.
  - "A run refuses ``symmetric-cluster: false`` unless your own constraints permit the nodes. Otherwise only a node without a defect could serve."
  - A run's summary names each changed key of a service.
  - A boot that systemd-analyze cannot compute is untested. Routers without ``rt ipsec`` load their rules with nft 0.9.8 too.
  - During a change from Pacemaker to keepalived, ``cloudvip`` treated keepalived as the engine while Pacemaker still managed the VIPs.

---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: "The first release: virtual IPs that survive the loss of a\
        \ node, from one inventory and one command.\n\n* Clouds: ``oci`` moves a VIP\
        \ with one call of Oracle's API, and the VIP keeps its OCID, public IP and\
        \ routes. ``none`` serves\n  plain networks, where the new holder announces\
        \ the address.\n* Engines: Pacemaker or keepalived decides which node serves\
        \ a group of VIPs. A cluster can change its engine without moving a VIP.\n\
        * ``site.yml`` checks the inventory before it changes anything, creates what\
        \ is missing in the cloud, prepares the nodes, forms the\n  clusters, and\
        \ verifies the result. Another run adds VIPs and nodes without disturbing\
        \ the others, and never moves a VIP.\n* Routers: VIPs can be the next hop\
        \ of routes. For a POD, the playbook also attaches a VNIC to every node.\n\
        * Health checks (TCP, HTTP, a process or a script) decide whether a node may\
        \ serve VIPs.\n* ``cloudvip status`` and ``playbooks/status.yml`` show where\
        \ every VIP is. ``cloudvip doctor`` and ``playbooks/doctor.yml`` tell\n  whether\
        \ each node could take over, and what to do if not.\n* The lab runs all of\
        \ this on one Debian machine without a cloud account: it emulates Oracle's\
        \ cloud or a plain network, and measures\n  what a failover costs.\n* The\
        \ collection ``cloudvip.ha`` has all roles, modules and filters for use in\
        \ playbooks of your own.\n"
    release_date: '2026-12-20'
  0.2.0:
    changes:
      breaking_changes:
        - The upgrade sets ``arp_ignore`` and ``arp_announce`` on interfaces with
          VIPs in plain networks and OpenStack, unless ``cloudvip_linger`` is false.
          Routers get ``nf_conntrack_tcp_be_liberal=1``.
      release_summary: Services and routers behind the VIPs, fencing, planned moves
        without a gap, OpenStack and AWS. Inventories and clusters of 0.1.0 keep working.
        To upgrade, run ``site.yml``; it moves no VIP.
      security_fixes:
        - A file gets its final mode when it is created, and ``--diff`` does not show
          a file that not everybody may read.
        - A run refuses a check script that root runs if others may change it.
        - Refusals and the journal no longer show passwords, the URL of a web hook,
          or the arguments of a hook's command.
        - The history follows no link in the directory of Pacemaker's alerts.
    release_date: '2026-12-27'
  0.3.0:
    changes:
      breaking_changes:
        - A planned move and an update refuse a target that lacks the holder's connections.
          ``cloudvip move --force`` and ``move_force`` insist. A run fails if conntrackd
          does not answer.
        - A teardown also deletes the cluster's VIPs that the inventory lacks.
        - In AWS, a run refuses fencing for nodes with an instance store, because
          a stop erases it. Set ``cloudvip_aws_disposable_instance_store`` if its
          data may be lost.
        - In Oracle Cloud, the public IPs of older versions and the private IPs of
          0.1.0 have no mark. They count as brought, so a teardown names them and
          does not delete them.
        - In a cloud, a run refuses an inventory that lacks a member whose instance
          still exists. Remove it with ``remove_node.yml``, or name it in ``cloudvip_former_nodes``.
        - The metric ``cloudvip_group_pending_vips`` and the alert ``CloudvipVipPending``
          show a VIP that its holder cannot serve. Load the new alerts, because a
          deleted VIP no longer fires ``CloudvipNoSecondNode``.
      release_summary: Terraform leads from an empty tenancy to a failover. A run
        deletes only what the cluster has provably made, routers fail closed, and
        the verdict covers all that a cluster has been given. Run ``site.yml`` to
        upgrade.
      security_fixes:
        - Customers cannot reach the cluster's ports in a node's name, and the internet
          cannot reach those of a NAT pair.
        - Routers forward no packet without its SNAT and isolation when the rules
          are flushed, when ``nft`` fails, when a flow began before its route, or
          after a teardown.
        - The firewall of new routers is opened only for IPv4 between the routed interfaces.
          Set ``cloudvip_forwarding`` to ``routed`` to narrow that of routers that
          stand, or to ``all`` for the former rule.
    release_date: '2026-12-28'
  0.4.0:
    changes:
      release_summary: A script of your own moves VIPs at any hoster, and groups can
        fail back. Every automatic action has a limit, nodes have a maintenance mode,
        and every operation asks the verdict before it moves a group. Run ``site.yml``
        to upgrade.
    release_date: '2026-12-30'
  0.5.0:
    changes:
      breaking_changes:
        - During an upgrade, nodes of different releases fail over, but a planned
          move between them needs ``--force``.
      release_summary: 'A release of fixes. Flap damping is gone, so no limit keeps
        a VIP at a dead service any more, and the verdict names what it has not tested.
        **Routers should be upgraded**: 0.4.0 boots with an ordering cycle beside
        cloud-init, and its SNAT sends traffic past an IPsec policy in clear text.
        Run ``site.yml`` to upgrade.'
      security_fixes:
        - Messages and bug reports mask secrets in base64, and messages omit the values
          in the ``set -x`` trace of ``cloudvip_command``.
        - Routers - traffic that matches an IPsec policy gets no SNAT. It used to
          miss the policy and leave in clear text. Connections from before the upgrade
          stay translated until they end. If a policy covers both the clients and
          the VIP, the far end now sees the clients' addresses.
    release_date: '2026-12-31'
  0.6.0:
    changes:
      breaking_changes:
        - A router's VIP did not answer clients to which its own subnet routes through
          that VIP, if cloudvip configured the interface. It now answers private networks
          by the main routing table, as on other interfaces. Before the upgrade, list
          under ``networks`` any private network that reaches a VIP only through that
          VIP's subnet and has no route on the nodes.
        - A service's new key ``files`` lists the files that must be equal on all
          nodes. The verdict no longer searches ``/etc/UNIT`` and the paths in configuration
          files, so list your configuration and certificates there.
        - With services, a run sets Pacemaker's ``load-threshold`` to ``10000%``,
          as with fencing. To keep your own value, put it into ``pacemaker_properties``.
      release_summary: A release of fixes. Run ``site.yml`` to upgrade. **With services**,
        upgrade because 0.5.0 keeps the VIPs at a service that crashes in a loop,
        and Pacemaker can lose a failure during a slow start or stop. **With a quorum
        device**, upgrade because a run of 0.5.0 can stop all VIPs while a node is
        down. **With VNICs that were configured by hand** or by ``oci-network-config``,
        upgrade before the next reboot, at which they lose their addresses. Before
        you upgrade, read the entries below on a service's ``files``, a router's ``networks``,
        and Pacemaker's ``load-threshold``.
    release_date: '2027-01-02'
  0.7.0:
    changes:
      breaking_changes:
        - A run refuses a disk with ``essential`` set to false before an essential
          service, which could start without the disk.
        - Beside a disk, a run refuses ``pacemaker_properties`` that ignore the quorum,
          or disable fencing or the startup probes.
        - A run refuses, and the verdict reports, any unit that would mount a service's
          disk on a standby. ``RequiresMountsFor=``, as in Debian's ``postgresql@.service``,
          did that despite ``noauto``. Remove the disk from ``/etc/fstab``.
      release_summary: 'Run ``site.yml`` to upgrade. **With services**, upgrade before
        their next start: 0.6.0 moves a group between healthy nodes for ever if an
        application needs a few retries while its database warms up. **With a shared
        disk**, upgrade because 0.6.0 does not notice a unit that mounts the disk
        on a standby, as Debian''s PostgreSQL does, which can corrupt it. The verdict
        now reads the cloud''s security rules, so it can report a missing rule in
        a cluster that was well before. New are a VIP''s ``ports`` and ``mtu``, and
        the engine ``existing_pacemaker``.'
    release_date: '2027-01-04'
  0.8.0:
    changes:
      breaking_changes:
        - With keepalived, the files in ``conf.d/GROUP`` were silently ignored after
          the group had been renamed. A run now refuses that change until they have
          been moved.
        - The metric ``cloudvip_vip_pending``, and ``pending_cause`` in the status,
          say which VIP is pending and why. The alert ``CloudvipVipPending`` uses
          that metric, so load the new ``alerts.yml`` after the upgrade.
      release_summary: 'A release of fixes. Run ``site.yml`` to upgrade, and load
        the new ``alerts.yml``. **Check the security rules that you have added on
        the advice of 0.7.0**, because some were far too wide. **Routers should be
        upgraded**: in 0.7.0, one detached POD or lost link could stop all VIPs of
        its group. Now each VIP is served or pending by itself.'
      security_fixes:
        - The security rules that 0.7.0 advised could be far too wide. Check the rules
          that you have added on its advice. Those for ``cloudvip_sync_connections``
          could let customers reach every host behind the routers, and some opened
          a VCN's default list to ``0.0.0.0/0``. The advice now admits only traffic
          that the inventory declares.
    release_date: '2027-01-05'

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
        - A run refuses, and the verdict reports, any unit that would mount a service's
          disk on a standby. ``RequiresMountsFor=``, as in Debian's ``postgresql@.service``,
          did that despite ``noauto``. Remove the disk from ``/etc/fstab``.
        - Beside a disk, a run refuses ``pacemaker_properties`` that ignore the quorum,
          or disable fencing or the startup probes.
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
        - The metric ``cloudvip_vip_pending``, and ``pending_cause`` in the status,
          say which VIP is pending and why. The alert ``CloudvipVipPending`` uses
          that metric, so load the new ``alerts.yml`` after the upgrade.
        - With keepalived, the files in ``conf.d/GROUP`` were silently ignored after
          the group had been renamed. A run now refuses that change until they have
          been moved.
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
  0.9.0:
    changes:
      breaking_changes:
        - '**AWS.** A run refuses a node with a secondary address of yours that only
          cloud-init or nm-cloud-setup configures, because the node would lose it
          at the next boot. Put the address into a network file of your own, or unassign
          it.'
        - '**Checks and hooks.** A run refuses shell syntax, such as ``|``, ``&&``,
          ``>``, ``$NAME`` or ``*`` in a path, in the command of a health check, of
          a service''s check or test, and of a hook. No shell runs these commands,
          so such a check might never fail. Before you upgrade, write ``/bin/sh -c
          ''COMMAND''``. If the character is meant for the program, put its argument
          in single quotes.'
        - '**Checks and hooks.** If a health check has arguments, or a URL with a
          query, ``cloudvip check`` needs root. Use ``sudo`` in your scripts that
          call it.'
        - '**Containers.** The verdict reports a port in a VIP''s ``ports`` that a
          container publishes to more clients than ``from`` names, and ``status.yml``
          then fails. Limit the clients in the chain ``DOCKER-USER``, give the container
          the host''s network, or widen ``from``. In a cloud with security rules,
          the port is only named as untested.'
        - '**Electors.** A ``cloudvip_elector`` whose query has a token, key, secret
          or password is refused, because ``-v`` and a fact cache show the URL. Log
          in with a client certificate in ``cloudvip_elector_tls``, or name a proxy
          on the node that adds the secret.'
        - '**Fencing.** In OpenStack, a run refuses a fencing credential whose access
          rules permit actions on every server, as the manual''s did. Create one whose
          rules name the nodes, with the command in the refusal, or write ``cloudvip_fencing_scope:
          project``.'
        - '**Fencing.** ``cloudvip_fencing: oci`` lets the nodes stop every instance
          in their compartment, so a run refuses it, also for a running cluster. To
          keep that permission, write ``cloudvip_fencing_scope: compartment``, or
          ``tenancy`` if the nodes are in the root compartment. To narrow it, give
          the nodes a defined tag, and write ``cloudvip_fencing_tag: NAMESPACE.KEY=VALUE``.
          Clusters with that tag or with ``cloudvip_oci_iam: false`` need no change.'
        - '**Firewalls.** A run is refused, and names your rule, if that rule and
          not the default policy or the final catch-all drops the traffic of a new
          node, closes a VIP''s port to all clients, or cuts off a router''s interface.
          Accept that traffic in a rule of your own before it. A ban that stands behind
          the catch-all is refused too; move it up.'
        - '**Firewalls.** If an nftables chain ends with a catch-all, the rules for
          ``ports`` and for a router are written into your file, before that line.
          If another tool rewrites the file, run the playbook after it.'
        - '**Firewalls.** The bans in your nftables, iptables, ufw or firewalld apply
          again to the VIPs'' ports and to routed traffic. Before you upgrade, check
          that they ban nobody whom you serve.'
        - '**Firewalls.** firewalld is reloaded once if cloudvip''s rules cannot get
          behind one of your bans otherwise. Make your runtime rules permanent before
          you upgrade.'
        - '**Forwarding.** If the VIPs of one group are in several subnets, and the
          inventory has no ``cloudvip_pods``, ``routes``, ``networks``, ``snat`` or
          ``isolated``, a run is refused. Write ``cloudvip_forwarding: routed`` if
          the nodes are routers; they go on forwarding IPv4 between the VIPs'' interfaces.
          Write ``cloudvip_forwarding: none`` if they are proxies or servers; they
          then stop forwarding. VIPs without ``group`` are in one group.'
        - '**Inventory.** A VIP, POD or service that the cluster serves is no longer
          removed by deleting its line, and the run is refused. Keep the line for
          one run, with ``state: absent``. To change a VIP''s address or a service''s
          unit, list the old one as absent.'
        - '**Inventory.** A running cluster''s ``cloudvip_engine``, ``cloudvip_cloud``,
          ``cloudvip_fencing`` and ``cloudvip_elector``, and a VIP''s ``snat`` and
          ``isolated``, no longer return to their defaults when their line is missing,
          and the run is refused. Write the new value, such as ``cloudvip_fencing:
          none`` or ``isolated: false``. Routers whose VIP group is split so that
          they would stop forwarding need ``cloudvip_forwarding: none``.'
        - '**Inventory.** A variable of cloudvip, or a key within it, that stands
          twice in one file is refused. Merge the two. If you have followed both the
          example with nginx and the Terraform page''s "Add a VIP", ``group_vars/first.yml``
          has two lists ``cloudvip_vips``.'
        - '**Inventory.** An empty ``cloudvip_engine``, ``cloudvip_cloud``, ``cloudvip_fencing``,
          ``cloudvip_forwarding``, ``cloudvip_profile``, ``cloudvip_linger``, ``cloudvip_give_way``
          or ``cloudvip_sync_connections`` is refused, and so is an empty ``state``,
          ``group``, ``snat``, ``isolated``, ``essential`` or ``protocol``. They used
          to get their defaults. Write the value, or delete the line to keep the default.'
        - '**Inventory.** ``cloudvip_cluster`` and ``cloudvip_nodes`` now count in
          the inventory''s ``group_vars/all`` and in the ``vars`` of ``hosts.yml``.
          If a cluster was built while its name was ignored there, a run refuses the
          new name with every engine. Set ``cloudvip_cluster`` to the name that the
          refusal prints.'
        - '**Inventory.** ``cloudvip_teardown`` counts only on the command line, and
          an inventory with ``cloudvip_removed_node`` or ``move_force: true`` is refused
          by the playbook that would obey it. Pass these variables with ``-e``.'
        - '**Nodes.** A run refuses a VIP that is in a node''s network configuration,
          now in every cloud and in plain networks, because that node would boot with
          the VIP while another one serves it. Remove the VIP from the file or profile
          that the refusal names. No reload is needed.'
        - '**Nodes.** The reverse-path filter is no longer loosened on all interfaces,
          but only on the VIPs'' interfaces and a router''s first one, and not at
          all on a node with one interface. The other interfaces get your distribution''s
          setting back at the next boot. If asymmetric routes of your own rely on
          the loose filter, set ``rp_filter = 2`` for their interfaces in a file of
          yours in ``/etc/sysctl.d``.'
        - '**Oracle Cloud.** A VIP in a private IP that is a range is refused, because
          a failover would move the whole range. Choose an address outside of the
          range.'
        - '**Oracle Cloud.** The verdict reports nodes whose VNICs have different
          route tables, and ``status.yml`` then fails. Give them the same table. A
          private IP that has a table of its own is named as untested.'
        - '**Pacemaker.** A run without ``pacemaker_pcs_password`` locks the password
          of ``hacluster`` that an earlier run has set, and stops pcsd. To go on using
          ``pcs host auth`` or the web interface, write the variable again before
          you upgrade.'
        - '**Pacemaker.** With Pacemaker in Oracle Cloud, AWS or with your own script,
          a holder that loses its quorum keeps its VIPs (``no-quorum-policy=freeze``),
          unless the cluster has services or resources of yours. ``pacemaker_properties:
          {no-quorum-policy: stop}`` restores the former behaviour.'
        - '**Routers.** A run refuses a POD whose traffic enters the routers through
          a VIP of another group, if SNAT, a filter or firewalld is on the way. Its
          customers were cut off whenever the groups were on different nodes, while
          the verdict said that all was well. Put both VIPs into one group. Or give
          the POD''s group a transit VIP of its own, and lead the customers'' routes
          there. If two groups have VIPs in one subnet, neither of these may have
          ``snat``: write ``snat: false``.'
        - '**Routers.** An ``isolated`` interface forwards only from sources to which
          a route leads back through it. Before you upgrade, add each network that
          only sends to ``networks``, or give the routers a route to it.'
        - '**Routers.** Routers no longer forward what the cloud admits only because
          of a VIP''s ``ports``. If you have opened forwarded traffic that way, add
          a security rule of your own for it before you upgrade. What your own rules
          admit is forwarded as before.'
        - '**Routers.** Routers whose firewall forwards everything, as those that
          0.2.0 or earlier has built do, are refused until the inventory has ``cloudvip_forwarding:
          all`` to keep that, or ``routed`` to narrow it.'
        - '**Routers.** The ``unreachable`` routes have the metric 4278197081 instead
          of 4278197080. Change a script that looks for them. Leave FRR''s route map
          as it is.'
        - '**The lab.** ``lab up``, ``make demo`` and ``make bench`` refuse to replace
          a running lab that has nodes. Run ``lab down`` first. ``make bench`` removes
          its lab when it has finished, and ``make campaign`` uses labs of its own.'
        - '**Your own playbooks.** A run refuses ``cloudvip_*`` settings in the ``group_vars``
          or ``host_vars`` beside an importing playbook, which Ansible never gave
          to cloudvip''s plays. Move them beside the inventory. A run also refuses
          two of its clusters with the same name.'
        - '**Your own playbooks.** The model has no arguments of checks and tests,
          so the role ``vip_agent`` has to see them too. If you pass ``node_checks``
          or ``node_services`` only to the role ``node``, set ``cloudvip_checks``
          or ``cloudvip_services`` in the inventory instead.'
        - '**Your own playbooks.** The module ``node_info`` has lost its option and
          return value ``files``; use ``ansible.builtin.find`` and ``ansible.builtin.slurp``.
          The module ``firewalld_policies`` no longer returns ``ports_before_zones``;
          delete the tasks that read it.'
      bugfixes:
        - A VIP for which a slow API had left no time was reported as refused, without
          a reason. It now counts as not answered.
        - A former router went on forwarding until its next boot if it had a bridge
          or a tunnel, or if ``cloudvip_forwarding`` was not ``none``. It now stops
          at once, while containers and VPNs keep their forwarding.
        - A group moved when a deleted VIP lost its link.
        - 'A holder with a failed VIP could keep its group for good, if the standby
          had a second defect: an old failure of a service, a stopped or busy health
          service, a closed port, or a missed change. Only fresh facts now rule a
          peer out. See "When a broken holder leaves" in ``docs/moves.md``.'
        - A move, a release or a teardown deleted your own copy of a VIP on ``lo``
          or ``kube-ipvs0``, and ``cloudvip doctor`` blamed the network for it. Such
          a copy is now left alone, and ``cloudvip doctor`` warns if the node answers
          ARP for it.
        - A run refuses a new health check that fails on every node before it changes
          anything, and says what to do if the program needs the VIP first. It used
          to build the cluster, and fail after two minutes because no node had the
          VIP.
        - A run with ``--check`` now plans the takeover of addresses from a running
          keepalived, and names what the inventory lacks. It was refused.
        - A service's ``test`` that needs the VIP no longer fails on a standby if
          its error does not name the address, as with ``postfix check``.
        - A teardown no longer deletes ``/etc/corosync/authkey.new`` in a cluster
          that has become yours.
        - After an import of cloudvip's playbook, Ansible no longer replaces your
          own role ``firewall``, ``keepalived`` or ``node`` with the collection's.
        - After an interrupted teardown or change of engine, one failed command left
          Pacemaker in maintenance mode, or ``cloudvip-vrrp.service`` stopped. The
          node now tries again every 5 s.
        - An empty state file made a keepalived master report that no VRRP advert
          arrives.
        - Every node was refused if Oracle's metadata service gave the text "null"
          as a subnet's IPv6 block.
        - Every run warned of your own firewall rule for a routed network, also if
          all nodes had it. It now warns only if a node lacks the rule.
        - FRR 10.2 and newer went on announcing the networks of a POD whose interface
          was lost, because the ``unreachable`` routes matched the documented route
          map. The upgrade replaces these routes, and FRR announces each network anew.
        - If a pair's standby was in maintenance and a split ended, the holder could
          carry out the standby's request to fence it, and stay off. A node no longer
          fences itself.
        - If a teardown or a change of engine was interrupted while an operator had
          stopped Pacemaker on one node, the other nodes stopped and disabled theirs.
          They now leave maintenance mode and fail over again.
        - If each call of the API took more than 8 s, nothing was served. After an
          attempt without an answer, a call may now take 20 s.
        - If several groups had the virtual router id of another, the remedies gave
          all of them the same new id. Each remedy now has the whole value of ``cloudvip_virtual_router_ids``.
        - If the cloud refused all standbys, only the last one went on trying. The
          nodes now take turns until one of them serves.
        - If the cloud's API hung, a claim could log "Bad file descriptor" as a bug
          in cloudvip.
        - If the former holder's clock was ahead and the cloud's API was down, the
          holder gave its working group away.
        - In AWS, a node could release a group that it had just claimed, if its clock
          was set while EC2's reads were out of date.
        - In Oracle Cloud and AWS, calls that kept failing occupied all 32 threads
          of a claim, so that the other VIPs waited up to 15 s for their first attempt.
          A failed call now queues behind the others.
        - In Oracle Cloud, setting the clock forward made a valid token count as expired.
        - No cluster could be built under Vagrant, where the default route of every
          machine leaves by a NAT interface with the same address. If the nodes have
          equal addresses there, or no default route, a new cluster now talks by the
          interface of a VIP.
        - On a node without keepalived, ``--check --diff`` shows the VRRP timers of
          the release that a run would install.
        - One refused move could send two ``stayed`` notifications.
        - Overlapping ``networks`` of a new POD are refused before its VNICs are attached.
        - Removing or replacing a node whose fencing had failed made Pacemaker start
          its disk or database on another node, although the node might still be writing.
          Such a run is now refused until the node is fenced, or confirmed as off
          with ``stonith_admin --confirm``.
        - Terraform refuses to overwrite a ``hosts.yml`` that it has not written.
        - The agent's services no longer read all routing tables after each change
          of a route, and no longer react to the links of containers and guests. On
          a router with a full BGP table, this took seconds and hundreds of megabytes,
          and delayed failovers.
        - The question of ``teardown.yml`` listed only the inventory's VIPs, although
          a teardown also deletes the cluster's other VIPs and their public IPs. It
          now shows the cloud's plan.
        - The resource agent refuses to start as a clone with several instances, whose
          nodes would take the VIPs from each other.
        - With Pacemaker, ``cloudvip move`` failed if the node's clock was a minute
          behind the DC's. If it was ahead, a killed move pinned the group for that
          long. The move's constraint now depends on a node attribute ``cloudvip-move-GROUP-*``,
          which expires after a minute by a timer.
        - With Pacemaker, the last living node restarted its services if it lost a
          link and ``crm_node`` timed out.
        - With ``existing_pacemaker``, a VIP that is removed from the inventory keeps
          the routing rule for its replies until it is released.
        - With ``existing_pacemaker``, a peer's wrong clock could fail a restart during
          an outage of the cloud's API, or let it succeed although the peer had taken
          the VIPs.
        - With ``existing_pacemaker``, a run no longer advises ``cloudvip claim``
          while the cloud delivers a VIP of that group to another machine.
        - With a full ``/run``, a keepalived master could not step down, and no standby
          could claim. The agent now keeps the files that do not fit in ``/dev/shm/cloudvip``.
        - With keepalived, a move or a failover within a minute of a cluster's first
          run left the VIPs on two nodes for the rest of that minute. So did a move
          right after a reload, for some seconds.
        - Without a cloud API and in OpenStack, ``cloudvip doctor`` no longer reports
          that the network drops packets from the VIPs if an interface has more than
          about 500 of them.
        - '``--tags`` of an importing playbook no longer fails the run.'
      major_changes:
        - An entry of ``networks`` takes ``inbound`` and ``outbound``, which admit
          only the listed connections to and from a customer, and ``mapped_to``, which
          lets customers behind different PODs have the same addresses.
        - '``import_playbook: cloudvip.ha.site`` is supported, as are imports of ``vips``
          and ``status``. ``docs/own-playbook.md`` has a complete example.'
      minor_changes:
        - A VIP may have 2500 ``networks``, and runs and the verdict are faster with
          thousands of them.
        - A health check with ``group`` concerns only that VIP group. ``cloudvip_check_success``
          then has the label ``group``. Take the new ``alerts.yml``, whose ``CloudvipStandbyCheckFails``
          also fires for a node that holds another group.
        - 'A service is removed with ``state: absent``. Its unit is stopped on all
          nodes, and disabled unless it was enabled before the cluster took control
          of it.'
        - After ``site.yml``, ``vips.yml`` and ``status.yml``, each node has the fact
          ``cloudvip_status``, with the verdict and each VIP's holder and public IP.
          With ``status_fails=false``, ``status.yml`` does not fail for a cluster's
          problems.
        - In Oracle Cloud, a VIP may be in any IPv4 or IPv6 block of its subnet, and
          a VNIC takes 64 IPv4 VIPs instead of 63.
        - Routers count the bytes and packets of each entry of ``networks`` in each
          direction, and what its filter has dropped. See ``networks`` in ``cloudvip
          status --json``, the metrics ``cloudvip_network_*_total``, and two new panels
          of the dashboard.
        - The callback ``cloudvip.ha.summary`` repeats the list of a run's changes,
          and adds the changed tasks of other plays.
        - The location score of a ``preferred_node`` is 20 instead of 50.
        - The manual shows how two routers share the load.
        - The plays of ``site.yml`` are numbered. A slow change in the cloud and a
          slow trial of a check say what they wait for.
        - 'The refusal of a check such as ``killall -0 haproxy`` names ``type: process``.
          That of a wrapper unit names the units behind it, such as ``postfix@-``.'
        - The roles need no ``group_vars`` in a playbook of your own. A role that
          is played without the cluster's model names the page to read, and the examples
          in the roles' READMEs run as they stand.
        - With Ansible's default output, ``site.yml`` prints fewer tasks that only
          skip clusters, and ``--check`` omits the steps that do nothing in check
          mode.
        - With any callback, ``site.yml`` and ``vips.yml`` end with the list of the
          changes in the inventory, in the cloud and on the nodes, also with ``--check``.
          The list is the fact ``cloudvip_changes``, and goes to ``set_stats``.
        - With hundreds of VIPs, ``cloudvip status``, ``cloudvip doctor`` and the
          playbooks need less CPU time.
        - '``cloudvip_interface`` names the interface by which the nodes talk, such
          as a heartbeat link, in a plain network or with your own script. Without
          it, a running cluster keeps its interface, also when the default route moves.'
        - '``docs/support.md`` says what is promised: what follows the manual keeps
          working, and stored data is taken over. Names that the manual does not show
          may change in any release.'
        - '``pacemaker_totem`` sets further options in the section ``totem`` of ``corosync.conf``.'
      release_summary: '**Upgrade every cluster of 0.8.0.** In 0.8.0, a holder with
        a dead link can keep its VIPs, and clients stay cut off, if the standby has
        a second, harmless defect. 0.8.0 also has unsafe defaults: it makes a router
        of a proxy with VIPs in two subnets, lifts bans of your firewall, and removes
        a served VIP whose line is missing. New are port filters, counters and overlapping
        addresses for a router''s customers, and importing cloudvip into a playbook
        of your own. To upgrade, read the porting guide and the security fixes, change
        the inventory, and run ``site.yml --check``. Then run ``site.yml``, and load
        the new ``alerts.yml`` and dashboard. Look first at ``cloudvip_forwarding``
        if a group has VIPs in several subnets, and at ``cloudvip_fencing_scope``
        with fencing in Oracle Cloud or OpenStack. A refused run changes nothing and
        names the line to write, and the cluster goes on as it is.'
      removed_features:
        - 'The 65 filters that printed a deprecation warning are gone, although 0.8.0
          had announced that for 1.0.0. No page of the manual used them. In a play
          of yours, import the playbook or the role that does the job: the role ``node``
          builds and checks the model (``vip_model``, ``vip_problems``, ``vip_review``,
          ``inventory_problems``, ``role_input_problems``, ``absent_*``, ``former_nodes``,
          ``cluster_conflicts``, ``cluster_differences``, ``virtual_router*``); ``status.yml``,
          ``history.yml`` and ``doctor.yml`` report (``cluster_status``, ``cluster_history``,
          ``vip_holders``, ``vip_disagreements``, ``vip_unsettled``, ``silent_nodes``,
          ``doctor_awaited``); ``drill.yml``, ``update.yml`` and ``remove_node.yml``
          replace ``drill_*``, ``update_order`` and ``removal_plan``; the roles ``oci``
          and ``openstack`` replace the filters ``oci_*`` and ``openstack_*``; the
          fact ``cloudvip_changes`` replaces ``site_changes``; and the nodes'' roles
          replace the rest (``agent_config``, ``belongings``, ``checks_report``, ``corosync_ids``,
          ``file_tree``, ``is_written``, ``keepalived_*``, ``pacemaker_*``, ``rich_rules``,
          ``unit_problems``).'
        - The module ``oci_preview`` is gone. Run the modules themselves with ``check_mode``
          set to true.
        - '``update.yml`` and ``drill.yml`` refuse nodes with cloudvip 0.3.0 or older.
          ``status.yml`` judges none with 0.2.0 or older. Run ``site.yml``.'
      security_fixes:
        - A proxy or a server with VIPs of one group in several subnets became a router
          without being asked, and forwarded from the outer subnet into the inner
          one, past the firewall's default policy. Check such clusters.
        - A run lifted bans of the node's firewall. The rules for a VIP's ``ports``
          and for a router went before them in an nftables chain that ends with ``drop``
          or ``reject``, in firewalld, and before some bans in iptables. They now
          go behind the bans, and the next run moves them.
        - An entry of ``ports`` on a router's VIP also opened that port of every host
          beyond the router.
        - Deleting ``pacemaker_pcs_password`` left pcsd running and the password of
          ``hacluster`` valid. A run without the variable, a change of the engine
          and a teardown now lock the password, and stop pcsd unless it was in use
          before cloudvip.
        - Every user of a node could read the arguments of a health check, such as
          the password in ``mysqladmin -pWORD ping``. The arguments of checks and
          tests also appeared in ``--diff``, in ``cloudvip_model``, in the fact ``cloudvip_vnic``,
          in some refusals, and in the journal if the program repeated them. The next
          run corrects the mode of ``/etc/cloudvip/checks.json``. Change such passwords.
        - The packets of a customer that was removed from ``networks`` still reached
          the vendor. An ``isolated`` interface now forwards only from sources to
          which a route leads back through it.
        - The tutorial's web server no longer runs as root and serves ``/etc``, the
          Samba example's guests no longer write as root, and the example of a fence
          device no longer has ``ssl_insecure``. Correct your copies of them.
    plugins:
      lookup:
        - description: Return the name, the nodes or the model of the host's cluster
          name: cluster
          namespace: null
    release_date: '2027-01-06'

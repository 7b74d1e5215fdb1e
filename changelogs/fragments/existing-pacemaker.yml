---
minor_changes:
  - With ``existing_pacemaker``, an IPv4 VIP has its subnet's prefix, as from IPaddr2. A run converts the served ones without a lost packet.
  - With ``existing_pacemaker``, a constraint of yours that keeps the resource off a node is untested, and no longer fails a run.
  - A run names the services whose unit has no start timeout.
bugfixes:
  - With ``existing_pacemaker``, a run no longer restarts systemd-networkd, and ``IPsrcaddr`` can stop beside the VIP.
  - With ``existing_pacemaker``, the verdict finds a node that Pacemaker probed before it had the agent, a resource without a monitor, and any rival resource.
  - With ``existing_pacemaker``, a teardown leaves your addresses and routes where they are served, and no address is added before its group has a resource.
  - Any recurring monitor audits the VIPs if none has the depth 10, and the resource may use a template.
  - If the controller dies in a teardown or a change of the engine, the cluster fails over again by itself, or stops its engine on all nodes.
  - A maintenance mode that an operator has set again is no longer taken for the playbook's.
  - The ``authkey.new`` of a restored snapshot is never installed, and a teardown deletes that file.
  - A merge of groups that would move a VIP is also refused if a node was absent during their split.
  - The property ``fencing-enabled=false`` is refused beside a disk.
  - The verdict reports a disk that is full for everybody but root.
  - An ``mtu`` above that of a bridge's uplink is refused. A parent and its VLAN can change in one run, and an MTU stays while its interface lacks its address.

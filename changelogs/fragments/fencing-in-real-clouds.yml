---
minor_changes:
  - openstack - warn when a VIP's subnet has a distributed router (DVR), which does not follow a failover.
  - openstack - accept a fencing credential without access rules if ``cloudvip_openstack_access_rules`` is false. The recommended rules now let Nova
    ask Neutron.
  - fence_cloudvip - say what to do when a server's hypervisor is down or Nova refuses to stop the server. A shelved server counts as off.
bugfixes:
  - fence_cloudvip - do not switch off a node after ``pcs node maintenance``. Only the value ``true`` counted as maintenance.
  - fence_cloudvip - let a pair in Oracle Cloud fence when a VIP has no room for another tag, and warn when no VIP can decide which node fences.
  - fence_cloudvip - send STOP to an instance that is being stopped gently, and work where the metadata service does not name the tenancy.
  - openstack - find Nova's API when its URL in the catalogue has no version.
  - pacemaker - keep trying to fence for four hours while the cloud's API is down, and set ``fencing-enabled`` too on Pacemaker 3.0.2 and newer.
  - lab - ``lab drill partition`` says which node was fenced, and no longer fails when the holder keeps the VIPs.

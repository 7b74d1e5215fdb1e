---
minor_changes:
  - In AWS, VIPs that are secondary addresses work in a shared VPC. Routes are refused there before anything changes.
  - In AWS, an Elastic IP stays with a VIP whose address is edited, and one that is on a VIP's address already is used.
bugfixes:
  - In AWS, the cluster's security group no longer lets all IPv6 out. The next run revokes that rule of an existing group.
  - In AWS, a policy that does not fit on a role, and a security group for which an interface has no room, are refused
    before anything changes. The tags of AWS no longer count against the routes of a table.
  - In AWS, ``public_ip`` works in a Local Zone, and the nodes' policy is right in every partition.
  - In AWS, the role of a former node loses the cluster's policy.
  - In AWS, a run refuses a VIP with which a node would boot because a network file has it, and names the other secondary
    addresses that a node would lose. Amazon's own Debian package of amazon-ec2-net-utils no longer gives a standby the VIPs.

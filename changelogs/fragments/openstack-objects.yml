---
minor_changes:
  - In OpenStack, a floating IP stays with a VIP whose address is edited.
  - In OpenStack, the nodes' ports get tags that say which address pairs and which security group the cluster has added.
bugfixes:
  - In OpenStack, a server that leaves the cluster loses the address pairs of the VIPs.
  - openstack_vip, openstack_floating_ip, openstack_security_group - ``state=absent`` no longer deletes an object that a
    person has made and that only has the cluster's tag.

---
minor_changes:
  - A run names the objects that it finds without the cluster's tags. They count as brought, and a teardown does not delete them.
  - AWS and OpenStack - an expired or refused login and a throttled call now come with a remedy.
bugfixes:
  - AWS and OpenStack - a response that lacks a needed field is refused with the call and the field named.
  - AWS - an IPv6-only or EFA-only network interface, in the VPC or on a node, no longer ends a run.
  - OpenStack - a run that is interrupted right after it has created the security group no longer leaves Neutron's default rules in it.

---
# Two database nodes, and a third node whose vote decides the leader election. The subnet allows all traffic.
name: databases
cidrs: [10.10.0.0/16]
subnets:
  app:
    cidr: 10.10.1.0/24
nodes:
  n1:
    availability_domain: AD-1
    vnics:
      ens3: {subnet: app, address: 10.10.1.11}
  n2:
    availability_domain: AD-2
    vnics:
      ens3: {subnet: app, address: 10.10.1.12}
  n3:
    availability_domain: AD-3
    vnics:
      ens3: {subnet: app, address: 10.10.1.13}
clients:
  client:
    vnics:
      eth0: {subnet: app, address: 10.10.1.100}

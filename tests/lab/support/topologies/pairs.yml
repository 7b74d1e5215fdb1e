---
# Two clusters of two nodes, and a host for their quorum device. The subnet's security list is that of the topology
# `pair`, and also opens the quorum device's port.
name: pairs
cidrs: [10.10.0.0/16]
subnets:
  app:
    cidr: 10.10.1.0/24
    ingress:
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
      - {from: 0.0.0.0/0, protocol: tcp, ports: 5403}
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
    availability_domain: AD-1
    vnics:
      ens3: {subnet: app, address: 10.10.1.13}
  n4:
    availability_domain: AD-2
    vnics:
      ens3: {subnet: app, address: 10.10.1.14}
  witness:
    availability_domain: AD-3
    vnics:
      ens3: {subnet: app, address: 10.10.1.15}
clients:
  client:
    vnics:
      eth0: {subnet: app, address: 10.10.1.100}

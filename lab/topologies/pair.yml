---
# Two nodes in one subnet, as in the two-node tutorials. The security list resembles a new VCN's default, so the traffic
# between the cluster's nodes needs a network security group.
name: pair
cidrs: [10.10.0.0/16]
subnets:
  app:
    cidr: 10.10.1.0/24
    ingress:
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
nodes:
  n1:
    availability_domain: AD-1
    vnics:
      ens3: {subnet: app, address: 10.10.1.11}
  n2:
    availability_domain: AD-2
    vnics:
      ens3: {subnet: app, address: 10.10.1.12}
clients:
  client:
    vnics:
      eth0: {subnet: app, address: 10.10.1.100}

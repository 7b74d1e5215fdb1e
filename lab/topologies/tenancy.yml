---
# An OpenStack project with two nodes, a client in the same network, and an office client behind the router. As in many
# projects, the nodes' security group allows SSH, ICMP and the probe, but no cluster traffic.
name: tenancy
cidrs: [10.30.0.0/16]
subnets:
  servers:
    cidr: 10.30.1.0/24
    ingress:
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
  office:
    cidr: 10.30.2.0/24
nodes:
  n1:
    vnics:
      eth0: {subnet: servers, address: 10.30.1.11}
  n2:
    vnics:
      eth0: {subnet: servers, address: 10.30.1.12}
clients:
  neighbour:
    vnics:
      eth0: {subnet: servers, address: 10.30.1.100}
  office:
    vnics:
      eth0: {subnet: office, address: 10.30.2.100}

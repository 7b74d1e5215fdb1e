---
# Like `tenancy`, but the servers are in a provider network. There a project may neither add allowed address pairs to
# its ports, nor choose the address of a new port.
name: provider
cidrs: [10.30.0.0/16]
subnets:
  servers:
    cidr: 10.30.1.0/24
    provider: true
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

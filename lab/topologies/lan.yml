---
# A data centre: two servers and a client in one subnet, and an office client behind the gateway.
name: lan
cidrs: [10.20.0.0/16]
subnets:
  servers:
    cidr: 10.20.1.0/24
  office:
    cidr: 10.20.2.0/24
nodes:
  n1:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.11}
  n2:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.12}
clients:
  neighbour:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.100}
  office:
    vnics:
      eth0: {subnet: office, address: 10.20.2.100}

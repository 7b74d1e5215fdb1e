---
# Two nodes that are in two subnets, and a client in each.
name: networks
cidrs: [10.20.0.0/16]
subnets:
  servers: {cidr: 10.20.1.0/24}
  dmz: {cidr: 10.20.3.0/24}
nodes:
  n1:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.11}
      eth1: {subnet: dmz, address: 10.20.3.11}
  n2:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.12}
      eth1: {subnet: dmz, address: 10.20.3.12}
clients:
  neighbour:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.100}
  dmzhost:
    vnics:
      eth0: {subnet: dmz, address: 10.20.3.100}

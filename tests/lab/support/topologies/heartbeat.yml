---
# The lab's plain network, and a second link between the two nodes.
name: heartbeat
cidrs: [10.20.0.0/16]
subnets:
  servers: {cidr: 10.20.1.0/24}
  office: {cidr: 10.20.2.0/24}
  heartbeat: {cidr: 10.20.4.0/24}
nodes:
  n1:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.11}
      eth1: {subnet: heartbeat, address: 10.20.4.11}
  n2:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.12}
      eth1: {subnet: heartbeat, address: 10.20.4.12}
clients:
  neighbour:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.100}
  office:
    vnics:
      eth0: {subnet: office, address: 10.20.2.100}

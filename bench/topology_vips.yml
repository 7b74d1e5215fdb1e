---
# A pair in a subnet with room for the largest number of VIPs.
name: vips
cidrs: [10.20.0.0/16]
subnets:
  servers:
    cidr: 10.20.0.0/21
nodes:
  n1:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.11}
  n2:
    vnics:
      eth0: {subnet: servers, address: 10.20.1.12}
clients: {}

---
# Like `lan`, but the clients' traffic has an interface of its own, which can fail while the heartbeat goes on.
name: uplinks
cidrs: [10.20.0.0/16]
bare_vnics: true
subnets:
  servers: {cidr: 10.20.1.0/24}
  office: {cidr: 10.20.2.0/24}
  front: {cidr: 10.20.3.0/24}
nodes:
  n1:
    vnics: {eth0: {subnet: servers, address: 10.20.1.11}, eth1: {subnet: front, address: 10.20.3.11}}
  n2:
    vnics: {eth0: {subnet: servers, address: 10.20.1.12}, eth1: {subnet: front, address: 10.20.3.12}}
clients:
  neighbour: {vnics: {eth0: {subnet: front, address: 10.20.3.100}}}
  office: {vnics: {eth0: {subnet: office, address: 10.20.2.100}}}

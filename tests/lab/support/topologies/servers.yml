---
# Two servers with a second VNIC each, a host for a quorum device, and a client in neither of their subnets.
name: servers
cidrs: [10.10.0.0/16]
subnets:
  app: {cidr: 10.10.1.0/24, ipv6: "2001:db8:0:a01::/64"}
  front: {cidr: 10.10.2.0/24, ipv6: "2001:db8:0:a02::/64"}
  office: {cidr: 10.10.3.0/24, ipv6: "2001:db8:0:a03::/64"}
nodes:
  n1:
    availability_domain: AD-1
    vnics: {ens3: {subnet: app, address: 10.10.1.11}, ens5: {subnet: front, address: 10.10.2.11}}
  n2:
    availability_domain: AD-2
    vnics: {ens3: {subnet: app, address: 10.10.1.12}, ens5: {subnet: front, address: 10.10.2.12}}
  witness:
    availability_domain: AD-3
    vnics: {ens3: {subnet: app, address: 10.10.1.15}}
clients:
  client: {vnics: {eth0: {subnet: office, address: 10.10.3.100}}}

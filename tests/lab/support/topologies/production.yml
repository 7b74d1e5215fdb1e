---
# Two routers for inventory/prod, with the route rules and security lists that Terraform makes in a real tenancy.
# pod3 is spare and has only Oracle's default rules, which keep its customer out.
name: production
cidrs: [172.20.136.0/24, 10.0.0.0/25, 172.16.0.0/22]
bare_vnics: true
subnets:
  vendor:
    cidr: 172.20.136.16/28
    routes: [{to: 172.16.0.0/22, via: 172.20.136.140}, {to: 10.0.0.0/25, via: 172.20.136.140}, {to: 100.64.3.0/24, via: 172.20.136.140}]
  transit:
    cidr: 172.20.136.128/28
    default_rules: true
    ingress: [{from: 172.20.136.16/28, protocol: all, stateless: true}]
    egress: [{to: 172.20.136.16/28, protocol: all, stateless: true}]
  pod1:
    cidr: 10.0.0.0/28
    routes: [{to: 172.20.136.16/28, via: 10.0.0.4}]
    default_rules: true
    ingress: [{from: 172.16.1.0/24, protocol: all, stateless: true}]
    egress: [{to: 172.16.1.0/24, protocol: all, stateless: true}]
  pod2:
    cidr: 10.0.0.32/28
    routes: [{to: 172.20.136.16/28, via: 10.0.0.36}]
    default_rules: true
    ingress: [{from: 10.0.0.32/28, protocol: all, stateless: true}]
    egress: [{to: 10.0.0.32/28, protocol: all, stateless: true}]
  pod3: {cidr: 10.0.0.64/28, default_rules: true}
  customer1: {cidr: 172.16.1.0/24, behind: pod1, routes: [{to: 0.0.0.0/0, via: 10.0.0.4}]}
  customer3: {cidr: 172.16.3.0/24, behind: pod3}
nodes:
  vr1:
    availability_domain: AD-1
    vnics:
      ens3: {subnet: transit, address: 172.20.136.131}
      ens5: {subnet: pod1, address: 10.0.0.5}
      ens6: {subnet: pod2, address: 10.0.0.37}
  vr2:
    availability_domain: AD-2
    vnics:
      ens3: {subnet: transit, address: 172.20.136.132}
      ens5: {subnet: pod1, address: 10.0.0.6}
      ens6: {subnet: pod2, address: 10.0.0.38}
clients:
  vendor: {vnics: {eth0: {subnet: vendor, address: 172.20.136.20}}}
  customer1: {vnics: {eth0: {subnet: customer1, address: 172.16.1.10}}}
  customer3: {vnics: {eth0: {subnet: customer3, address: 172.16.3.10}}}
flows:
  - {from: vendor, to: customer1}

---
# Three routers between a vendor's network and its customers. A customer's network is peered with one POD, and can be reached from there alone.
# The route tables are empty: the inventory fills them. pod3 and customer4 are spare.
# The routers' subnets have Oracle's default rules, and stateless ones for the networks on that side of the routers.
# The clients' subnets admit everything, so that only the routers keep the customers apart.
name: customers
cidrs: [172.20.136.0/24, 10.0.0.0/25, 172.16.0.0/22]
bare_vnics: true
subnets:
  vendor: {cidr: 172.20.136.16/28}
  transit:
    cidr: 172.20.136.128/28
    default_rules: true
    ingress: [{from: &vendor 172.20.136.16/28, protocol: all, stateless: true}]
    egress: [{to: *vendor, protocol: all, stateless: true}]
  pod1:
    cidr: 10.0.0.0/28
    default_rules: true
    ingress:
      - {from: &behind_pod1 [172.16.0.0/24, 172.16.1.0/24, 172.16.2.0/24], protocol: all, stateless: true}
      # The vendor pings and probes the PODs' VIPs directly.
      - &ping_in {from: *vendor, protocol: icmp, stateless: true}
      - &probe_in {from: *vendor, protocol: udp, ports: 7, stateless: true}
    egress:
      - {to: *behind_pod1, protocol: all, stateless: true}
      - &ping_out {to: *vendor, protocol: icmp, stateless: true}
      - &probe_out {to: *vendor, protocol: udp, source_ports: 7, stateless: true}
  pod2:
    cidr: 10.0.0.32/28
    default_rules: true
    ingress: [{from: 172.16.3.0/24, protocol: all, stateless: true}, *ping_in, *probe_in]
    egress: [{to: 172.16.3.0/24, protocol: all, stateless: true}, *ping_out, *probe_out]
  pod3:
    cidr: 10.0.0.64/28
    default_rules: true
    ingress: [{from: 10.0.0.64/28, protocol: all, stateless: true}, *ping_in, *probe_in]
    egress: [{to: 10.0.0.64/28, protocol: all, stateless: true}, *ping_out, *probe_out]
  customer1: {cidr: 172.16.1.0/24, behind: pod1}
  customer2: {cidr: 172.16.2.0/24, behind: pod1}
  customer3: {cidr: 172.16.3.0/24, behind: pod2}
  customer4: {cidr: 172.16.0.0/24, behind: pod1}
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
  vr3:
    availability_domain: AD-3
    vnics:
      ens3: {subnet: transit, address: 172.20.136.133}
      ens5: {subnet: pod1, address: 10.0.0.7}
      ens6: {subnet: pod2, address: 10.0.0.39}
clients:
  vendor:
    vnics:
      eth0: {subnet: vendor, address: 172.20.136.20}
  customer1:
    vnics:
      eth0: {subnet: customer1, address: 172.16.1.10}
  customer2:
    vnics:
      eth0: {subnet: customer2, address: 172.16.2.10}
  customer3:
    vnics:
      eth0: {subnet: customer3, address: 172.16.3.10}
  customer4:
    vnics:
      eth0: {subnet: customer4, address: 172.16.0.10}
flows:
  - {from: vendor, to: customer1}
  - {from: customer3, to: vendor}

---
# Three routers between an ISV's network and two customers' PODs. The clients' subnets route to each other by way of
# the VIPs, so that every packet between them passes through the holder. A third POD waits for its VNICs and its VIP.
# The routers' subnets have Oracle's default rules, and stateless ones for the traffic that the routers forward.
name: vrouters
cidrs: [172.20.136.0/24, 10.0.0.0/25]
bare_vnics: true
subnets:
  isv:
    cidr: 172.20.136.16/28
    ipv6: 2001:db8:0:a00::/64
    routes:
      - {to: 10.0.0.0/28, via: 172.20.136.140}
      - {to: 10.0.0.32/28, via: 172.20.136.140}
      - {to: 10.0.0.64/28, via: 172.20.136.140}
  transit:
    cidr: 172.20.136.128/28
    ipv6: 2001:db8:0:a01::/64
    default_rules: true
    ingress: [{from: &isv [172.20.136.16/28, "2001:db8:0:a00::/64"], protocol: all, stateless: true}]
    egress: [{to: *isv, protocol: all, stateless: true}]
  pod1:
    cidr: 10.0.0.0/28
    ipv6: 2001:db8:0:a02::/64
    # A POD's clients share its security list with the routers, so the list also names the networks that the clients
    # talk to.
    <<: &pod_rules
      default_rules: true
      ingress: [{from: &clients [10.0.0.0/25, 172.20.136.16/28, "2001:db8:0:a00::/56"], protocol: all, stateless: true}]
      egress: [{to: *clients, protocol: all, stateless: true}]
    routes:
      - {to: 10.0.0.32/28, via: 10.0.0.4}
      - {to: 172.20.136.16/28, via: 10.0.0.4}
  pod2:
    cidr: 10.0.0.32/28
    ipv6: 2001:db8:0:a03::/64
    <<: *pod_rules
    routes:
      - {to: 10.0.0.0/28, via: 10.0.0.36}
      - {to: 172.20.136.16/28, via: 10.0.0.36}
  pod3:
    cidr: 10.0.0.64/28
    ipv6: 2001:db8:0:a04::/64
    <<: *pod_rules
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
  isv-client:
    vnics:
      eth0: {subnet: isv, address: 172.20.136.20}
  pod1-client:
    vnics:
      eth0: {subnet: pod1, address: 10.0.0.10}
  pod2-client:
    vnics:
      eth0: {subnet: pod2, address: 10.0.0.42}
  pod3-client:
    vnics:
      eth0: {subnet: pod3, address: 10.0.0.74}
flows:
  - {from: pod1-client, to: pod2-client}
  - {from: isv-client, to: pod1-client}

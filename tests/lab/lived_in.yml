---
# Machines for a cluster of three, a neighbour's pair and a namesake's pair, and a subnet whose routes can lead to a VIP.
name: lived-in
cidrs: [10.10.0.0/16]
subnets:
  app:
    cidr: 10.10.1.0/24
    ingress:
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
  back: {cidr: 10.10.2.0/24}
nodes:
  n1: {vnics: {ens3: {subnet: app, address: 10.10.1.11}}}
  n2: {vnics: {ens3: {subnet: app, address: 10.10.1.12}}}
  n3: {vnics: {ens3: {subnet: app, address: 10.10.1.13}}}
  n4: {vnics: {ens3: {subnet: app, address: 10.10.1.14}}}
  n5: {vnics: {ens3: {subnet: app, address: 10.10.1.15}}}
  n6: {vnics: {ens3: {subnet: app, address: 10.10.1.16}}}
  n7: {vnics: {ens3: {subnet: app, address: 10.10.1.17}}}
clients:
  client: {vnics: {eth0: {subnet: app, address: 10.10.1.100}}}

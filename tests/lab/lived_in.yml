---
# Machines for a cluster of three, and for a pair of the same name.
name: lived-in
cidrs: [10.10.0.0/16]
subnets:
  app:
    cidr: 10.10.1.0/24
    ingress:
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
nodes:
  n1: {vnics: {ens3: {subnet: app, address: 10.10.1.11}}}
  n2: {vnics: {ens3: {subnet: app, address: 10.10.1.12}}}
  n3: {vnics: {ens3: {subnet: app, address: 10.10.1.13}}}
  n4: {vnics: {ens3: {subnet: app, address: 10.10.1.14}}}
  n5: {vnics: {ens3: {subnet: app, address: 10.10.1.15}}}
clients:
  client: {vnics: {eth0: {subnet: app, address: 10.10.1.100}}}

---
# Like `pair`, with a second subnet whose link can fail while the heartbeat goes on.
name: pair-links
cidrs: [10.10.0.0/16]
bare_vnics: true
subnets:
  app:
    cidr: 10.10.1.0/24
    ingress: &ingress
      - {from: 0.0.0.0/0, protocol: tcp, ports: 22}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
  side: {cidr: 10.10.2.0/24, ingress: *ingress}
nodes:
  n1:
    availability_domain: AD-1
    vnics: {ens3: {subnet: app, address: 10.10.1.11}, ens5: {subnet: side, address: 10.10.2.11}}
  n2:
    availability_domain: AD-2
    vnics: {ens3: {subnet: app, address: 10.10.1.12}, ens5: {subnet: side, address: 10.10.2.12}}
clients:
  client: {vnics: {eth0: {subnet: app, address: 10.10.1.100}}}
  neighbour: {vnics: {eth0: {subnet: side, address: 10.10.2.100}}}

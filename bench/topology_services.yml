---
# Three pairs and their client in a plain network.
name: services
cidrs: [10.20.0.0/16]
subnets:
  servers: {cidr: 10.20.1.0/24}
nodes:
  n1: {vnics: {eth0: {subnet: servers, address: 10.20.1.11}}}
  n2: {vnics: {eth0: {subnet: servers, address: 10.20.1.12}}}
  n3: {vnics: {eth0: {subnet: servers, address: 10.20.1.13}}}
  n4: {vnics: {eth0: {subnet: servers, address: 10.20.1.14}}}
  n5: {vnics: {eth0: {subnet: servers, address: 10.20.1.15}}}
  n6: {vnics: {eth0: {subnet: servers, address: 10.20.1.16}}}
clients:
  client: {vnics: {eth0: {subnet: servers, address: 10.20.1.100}}}

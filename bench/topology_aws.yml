---
# Two nodes in one subnet of AWS, and five route tables. The client is behind the last one.
name: bench-aws
cidrs: [10.20.0.0/16, 10.99.0.0/24]
subnets:
  app: {cidr: 10.20.1.0/24}
  second: {cidr: 10.20.2.0/24}
  third: {cidr: 10.20.3.0/24}
  fourth: {cidr: 10.20.4.0/24}
  fifth: {cidr: 10.20.5.0/24}
  overlay: {cidr: 10.99.0.0/24, outside: true}
nodes:
  n1:
    vnics:
      ens3: {subnet: app, address: 10.20.1.11}
  n2:
    vnics:
      ens3: {subnet: app, address: 10.20.1.12}
clients:
  client:
    vnics:
      eth0: {subnet: fifth, address: 10.20.5.100}

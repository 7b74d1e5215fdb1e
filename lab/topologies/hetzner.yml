---
# Two servers in Hetzner Cloud, each with a public address and one in a private network, and a client on the internet.
# The public addresses are from the range for benchmarks, which the networks of a real machine do not use.
name: hetzner
cidrs: [198.18.100.0/24, 198.18.113.0/24, 10.50.0.0/16]
subnets:
  public: {cidr: 198.18.100.0/25}
  private: {cidr: 10.50.0.0/16}
  internet: {cidr: 198.18.100.128/25}
  # The project has the floating IPs 198.18.113.11 to 198.18.113.18, named vip1 to vip8.
  floating: {cidr: 198.18.113.0/24, outside: true}
nodes:
  n1:
    vnics:
      eth0: {subnet: public, address: 198.18.100.11}
      enp7s0: {subnet: private, address: 10.50.0.11}
  n2:
    vnics:
      eth0: {subnet: public, address: 198.18.100.12}
      enp7s0: {subnet: private, address: 10.50.0.12}
clients:
  client:
    vnics:
      eth0: {subnet: internet, address: 198.18.100.200}

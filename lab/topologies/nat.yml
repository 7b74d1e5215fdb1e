---
# A NAT pair in two zones of AWS, a private subnet behind it, and a server on the internet.
name: nat
cidrs: [10.40.0.0/16, 10.99.0.0/24, 198.51.100.0/24]
subnets:
  public-a:
    cidr: 10.40.1.0/24
    ingress: &nat_rules
      - {from: 10.40.0.0/16, protocol: all}
      - {from: 0.0.0.0/0, protocol: icmp}
      - {from: 0.0.0.0/0, protocol: udp, ports: 7}
      # Allow replies for connections that a new holder's interface has not tracked. The gaps are the ports of pcsd,
      # conntrackd and Corosync.
      - {from: 0.0.0.0/0, protocol: tcp, ports: 1024-2223}
      - {from: 0.0.0.0/0, protocol: tcp, ports: 2225-65535}
      - {from: 0.0.0.0/0, protocol: udp, ports: 1024-3779}
      - {from: 0.0.0.0/0, protocol: udp, ports: 3797-5404}
      - {from: 0.0.0.0/0, protocol: udp, ports: 5413-65535}
  public-b: {cidr: 10.40.2.0/24, ingress: *nat_rules}
  private: {cidr: 10.40.10.0/24}
  # For VIPs outside of the VPC, which are only reached through routes. The lab uses the first address of each subnet.
  overlay: {cidr: 10.99.0.0/24, outside: true}
  # Elastic IPs are allocated from the upper half of this subnet.
  internet: {cidr: 198.51.100.0/24, outside: true}
nodes:
  n1:
    availability_domain: AD-1
    vnics:
      ens3: {subnet: public-a, address: 10.40.1.11}
  n2:
    availability_domain: AD-2
    vnics:
      ens3: {subnet: public-b, address: 10.40.2.12}
clients:
  client:
    vnics:
      eth0: {subnet: private, address: 10.40.10.100}
  internet:
    vnics:
      eth0: {subnet: internet, address: 198.51.100.10}
flows:
  - {from: client, to: internet}

---
minor_changes:
  - In Oracle Cloud, a VIP may be in any IPv4 or IPv6 block of its subnet, and a VNIC takes 64 IPv4 VIPs instead of 63.
  - In Oracle Cloud, the verdict reports nodes whose VNICs have different route tables, and names a private IP that has one of
    its own as untested.
bugfixes:
  - Every node was refused if Oracle's metadata service gave the text "null" as a subnet's IPv6 block.
  - In Oracle Cloud, a VIP in a private IP that is a range is refused. A failover would have moved the whole range.

---
# Two clusters in the topology `pairs`: a plain pair, and one with a quorum device and fencing.
cloudvip:
  children:
    simple:
      hosts:
        n1: {ansible_host: 10.10.1.11}
        n2: {ansible_host: 10.10.1.12}
    certain:
      hosts:
        n3: {ansible_host: 10.10.1.13}
        n4: {ansible_host: 10.10.1.14}
ungrouped:
  hosts:
    witness: {ansible_host: 10.10.1.15}

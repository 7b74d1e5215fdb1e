---
bugfixes:
  - >-
    ``cloudvip doctor`` no longer takes a neighbour's ARP request for an answer. It could miss a missing allowed address pair, or blame
    one although the network dropped all packets of the node.

---
bugfixes:
  - >-
    A move, a release or a teardown deleted your own copy of a VIP on ``lo`` or ``kube-ipvs0``, and ``cloudvip doctor`` blamed the network
    for it. Such a copy is now left alone, and ``cloudvip doctor`` warns if the node answers ARP for it.

---
bugfixes:
  - >-
    Since 0.6.0, a router's VIP did not answer a private network behind its own interface unless ``networks`` listed it. The VIP now replies by
    the interface on which the request arrived. For that, routers in Oracle Cloud, AWS and OpenStack get the nftables library, the table
    ``ip cloudvip_replies``, and routing rules with the priority 6998.

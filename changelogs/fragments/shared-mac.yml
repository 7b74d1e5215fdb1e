---
bugfixes:
  - >-
    In a plain network, each VIP is announced on its own interface, even if a VLAN shares the MAC address of its parent. When the
    interface of a VIP disappears, the group moves to another node; the VIP no longer lands on the parent.
  - keepalived tracks each of several interfaces that share a MAC address.

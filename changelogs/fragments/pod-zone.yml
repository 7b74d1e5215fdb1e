---
bugfixes:
  - firewall - the interface of a removed POD stayed in firewalld's default zone.

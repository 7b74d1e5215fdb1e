---
bugfixes:
  - With ansible-core before 2.19, nodes in Oracle Cloud got an empty ``ca_bundle`` in their configuration, and refused it.

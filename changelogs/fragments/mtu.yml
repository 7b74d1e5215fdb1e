---
minor_changes:
  - A VIP or a POD takes ``mtu``, the MTU of its interface on every node. Deleting the key and a teardown restore the former value.

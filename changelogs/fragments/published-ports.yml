---
minor_changes:
  - The verdict reports a port in a VIP's ``ports`` that a container publishes to more clients than ``from`` names. In a cloud
    with security rules, it is named as untested.

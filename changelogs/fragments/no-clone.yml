---
bugfixes:
  - The resource agent refuses to start as a clone with several instances, whose nodes would take the VIPs from each other.

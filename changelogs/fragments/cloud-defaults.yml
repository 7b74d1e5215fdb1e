---
breaking_changes:
  - >-
    In AWS, a run refuses a node with a secondary address of yours that only cloud-init or nm-cloud-setup configures, because the node would
    lose it at the next boot. This was a warning. Put the address into a network file of your own, or unassign it.

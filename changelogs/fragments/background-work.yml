---
bugfixes:
  - >-
    With Pacemaker, a holder no longer removes all VIPs of a group without a message when a link returns or the cloud's API
    answers again.

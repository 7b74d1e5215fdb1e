---
minor_changes:
  - >-
    vip_agent - the help of ``cloudvip`` and some of its messages are plainer. In the journal, "this node stood still"
    is now "this node stalled", and "has to let go" is now "must release it".

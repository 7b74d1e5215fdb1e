---
minor_changes:
  - >-
    vip_agent - the help of ``cloudvip`` and some of its messages are plainer. In the journal, "this node stood still"
    is now "this node stalled", and "has to let go" is now "must release it".
  - >-
    Most tasks have plainer names, and so do many messages and the descriptions of the agent's units. Adapt scripts that use
    ``--start-at-task`` or search the output for a text. The keys of the commands' JSON are unchanged.

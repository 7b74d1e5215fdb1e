---
bugfixes:
  - Every run warned of your own firewall rule for a routed network, also if all nodes had it. It now warns only if a node lacks the rule.

---
# Another program may have put VIPs on this node. Claim them before the engine starts, or it would stop and restart their group.
- name: Adopt | Claim the VIP groups whose addresses are already on this node
  cloudvip.ha.agent:
    step: command
    argv: [/usr/sbin/cloudvip, adopt]

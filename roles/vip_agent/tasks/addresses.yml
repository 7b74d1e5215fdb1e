---
- name: Addresses | Apply the interfaces' addresses, routing tables and policy routing rules
  cloudvip.ha.agent:
    step: command
    argv: [/usr/sbin/cloudvip, interfaces, apply]

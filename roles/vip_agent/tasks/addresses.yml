---
- name: Addresses | Apply the interfaces' addresses, routing tables and policy routing rules
  cloudvip.ha.call:
    function: run_agent_command
    argv: [/usr/sbin/cloudvip, interfaces, apply]

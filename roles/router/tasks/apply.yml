---
- name: Apply | Apply the customer routes and the nftables table
  cloudvip.ha.agent:
    step: command
    argv: [/usr/sbin/cloudvip, router, apply]

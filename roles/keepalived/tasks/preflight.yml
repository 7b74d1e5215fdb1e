---
- name: Preflight | Refuse to replace an unmanaged keepalived setup, or lines added to keepalived.conf by hand
  cloudvip.ha.keepalived_instances:
    step: preflight
  register: __keepalived_owner
  become: true

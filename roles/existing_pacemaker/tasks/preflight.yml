---
- name: Preflight | Refuse a change that would break a resource of the cluster, or close its ports
  cloudvip.ha.call:
    function: preflight_existing_pacemaker
  become: true

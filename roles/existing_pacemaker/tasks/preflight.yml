---
- name: Preflight | Refuse a change that would break a resource of the cluster, or close its ports
  cloudvip.ha.pacemaker_cluster:
    step: preflight_existing
    model: "{{ existing_pacemaker_model }}"
  become: true

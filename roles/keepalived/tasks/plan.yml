---
- name: Plan | Detect which configuration keywords the installed keepalived supports
  cloudvip.ha.keepalived_features:
    keywords: "{{ __keepalived_keywords | list }}"
    introduced: "{{ __keepalived_keywords }}"
  register: __keepalived_features

- name: Plan | Plan the VRRP instances, and check the node for drift
  cloudvip.ha.role_plan:
    role: keepalived
    model: "{{ keepalived_model }}"
  register: __keepalived_plan

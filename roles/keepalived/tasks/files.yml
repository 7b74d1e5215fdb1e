---
- name: Files | Learn which keywords this keepalived knows
  cloudvip.ha.keepalived_features:
    keywords: "{{ __keepalived_keywords }}"
  register: __keepalived_features

- name: Files | Write the units, and the directories for people's own lines
  cloudvip.ha.files:
    record: keepalived
    files: "{{ __keepalived_files }}"
  notify: Keepalived | Reload systemd

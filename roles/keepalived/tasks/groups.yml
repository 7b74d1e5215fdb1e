---
- name: Groups | Note which files change, in case the run breaks off before their handlers
  cloudvip.ha.record:
    role: keepalived
    writing: "{{ __keepalived_plan.drift.writing }}"
  when: __keepalived_plan.drift.writing is truthy

- name: Groups | Write the units, and the directories for people's own lines
  cloudvip.ha.templates:
    record: keepalived
    files: "{{ __keepalived_files }}"
  notify: Keepalived | Reload systemd

- name: Groups | Configure keepalived
  ansible.builtin.import_tasks: start.yml

- name: Groups | Note what the role declares now
  cloudvip.ha.record:
    role: keepalived
    declared: "{{ __keepalived_plan.drift.declared }}"

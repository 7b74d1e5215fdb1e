---
- name: Groups | Record which files will change, so that the next run reloads them if this run is interrupted
  cloudvip.ha.record:
    role: keepalived
    pending_files: "{{ __keepalived_plan.drift.pending_files }}"
  when: __keepalived_plan.drift.pending_files is truthy

- name: Groups | Write the systemd units, and the conf.d directories for user configuration
  cloudvip.ha.templates:
    record: keepalived
    files: "{{ __keepalived_files }}"
  notify: Keepalived | Reload systemd

- name: Groups | Configure keepalived
  ansible.builtin.import_tasks: start.yml

- name: Groups | Record the role's current list of files, units and users
  cloudvip.ha.record:
    role: keepalived
    declared: "{{ __keepalived_plan.drift.declared }}"

---
- name: Give absent nodes the facts that the others remember
  ansible.builtin.import_tasks: remembered.yml

- name: Refuse to overwrite a configuration of keepalived that people have written
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: preflight
  when: cloudvip_engine | default('pacemaker') | trim | lower == 'keepalived'

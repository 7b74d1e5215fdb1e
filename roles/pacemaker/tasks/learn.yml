---
- name: Learn | Find out the platform
  ansible.builtin.import_tasks: platform.yml

- name: Learn | Run the preflight if this run has not
  ansible.builtin.include_tasks: preflight.yml
  when: __pacemaker_needs_preflight

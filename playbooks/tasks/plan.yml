---
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

- name: Find out which roles have work
  cloudvip.ha.call:
    function: survey_node
    model: "{{ cloudvip_model }}"
    only_vips: "{{ plan_only_vips | default(false) }}"
  register: run_survey

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

- name: Plan the run
  cloudvip.ha.call:
    function: plan_run
  register: run_plan
  run_once: true

- name: Skip clusters without work
  ansible.builtin.meta: end_host
  when: inventory_hostname not in run_plan.roles

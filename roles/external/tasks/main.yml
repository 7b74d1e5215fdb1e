---
- name: Compare the node with what the role declares
  cloudvip.ha.call:
    function: plan_external
  register: __external_plan

- name: Stop Pacemaker if it is in charge
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: retire

- name: Stop keepalived if it is in charge
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: retire

# Without the address of an elector, whoever elects calls `cloudvip claim` and `cloudvip release`.
- name: Start the service that asks the elector
  ansible.builtin.include_tasks: elector.yml
  when: external_model.elector | length > 0

- name: Apply changes of the groups
  ansible.builtin.import_tasks: vips.yml

- name: Note that this version of the role has run
  cloudvip.ha.record:
    role: external
    converged: "{{ __external_plan.drift.version }}"
    declared: "{{ __external_plan.drift.declared }}"

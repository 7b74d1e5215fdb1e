---
- name: Check the node for drift from the role's declared state
  cloudvip.ha.role_plan:
    role: external
    model: "{{ external_model }}"
  register: __external_plan

- name: Stop Pacemaker if it currently manages the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: retire

- name: Stop keepalived if it currently manages the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: retire

# Without an elector URL, the external program calls `cloudvip claim` and `cloudvip release` itself.
- name: Start the service that polls the elector URL
  ansible.builtin.include_tasks: elector.yml
  when: external_model.elector | length > 0

- name: Apply VIP changes on the current holder
  ansible.builtin.import_tasks: vips.yml

- name: Record that this version of the role has run
  cloudvip.ha.record:
    role: external
    converged: "{{ __external_plan.drift.version }}"
    declared: "{{ __external_plan.drift.declared }}"

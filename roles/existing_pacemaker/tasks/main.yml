---
- name: Read the cluster's resources, and check the node for drift
  cloudvip.ha.role_plan:
    role: existing_pacemaker
    model: "{{ existing_pacemaker_model }}"
  register: __existing_pacemaker_plan

# The resource names only the group, so Pacemaker sees no change that it could reload.
- name: Apply VIP changes to the groups that this node holds
  cloudvip.ha.agent:
    step: command
    argv: [/usr/sbin/cloudvip, apply]

- name: Describe the resources that the cluster lacks
  cloudvip.ha.pacemaker_cluster:
    step: lacking_resources
    model: "{{ existing_pacemaker_model }}"
  register: __existing_pacemaker_lacking

- name: Show how to create the resources that the cluster lacks
  ansible.builtin.debug:
    msg: "{{ __existing_pacemaker_lacking.lines }}"
  when: __existing_pacemaker_lacking.lines | length > 0

- name: Store whether a public IP has to wait for a resource
  ansible.builtin.set_fact:
    existing_pacemaker_awaits_holder: "{{ __existing_pacemaker_lacking.awaits_holder }}"

- name: Record that this version of the role has run
  cloudvip.ha.record:
    role: existing_pacemaker
    converged: "{{ __existing_pacemaker_plan.drift.version }}"
    declared: "{{ __existing_pacemaker_plan.drift.declared }}"
  when: __existing_pacemaker_plan.drift.found

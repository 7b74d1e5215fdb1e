---
# A module prints nothing while it runs. So this one returns every 15 s while it waits for nodes, the task's name says which are missing, and this
# file includes itself until all have joined.
- name: Resources | {{ __pacemaker_awaited or 'Properties and VIP groups in one transaction' }}
  cloudvip.ha.pacemaker_cib:
    properties: "{{ __pacemaker_properties | combine(__pacemaker_plan.properties, pacemaker_properties) }}"
    resource_defaults: "{{ pacemaker_resource_defaults }}"
    protected_agent: ocf:cloudvip:vips
    nodes: "{{ __pacemaker_present_nodes }}"
    # Absent nodes stay members. Nodes that have left the inventory are deleted when all others are back.
    purge_nodes: "{{ __pacemaker_present_nodes | length == pacemaker_nodes | length }}"
    # An interrupted change of the engine may have left the nodes in maintenance.
    end_maintenance: true
    wait_timeout: "{{ pacemaker_wait_timeout }}"
    patience: "{{ [15, pacemaker_wait_timeout | int] | min }}"
  # The resources, constraints and alerts. As single options, each would make Ansible work the plan out again.
  module_defaults:
    cloudvip.ha.pacemaker_cib: "{{ __pacemaker_plan }}"
  register: __pacemaker_applied
  failed_when: >-
    __pacemaker_applied is failed
    or (__pacemaker_applied.awaited | length > 0 and __pacemaker_waited | int + 15 >= pacemaker_wait_timeout | int)
  vars:
    __pacemaker_properties:
      cluster-name: "{{ pacemaker_model.cluster }}"
      stonith-enabled: "{{ pacemaker_fencing != 'none' }}"
      no-quorum-policy: stop
      symmetric-cluster: true
      dc-deadtime: "{{ pacemaker_dc_deadtime }}s"
      # The coordinator that asks for a decision before its own last changes have come back to it sleeps for a second.
      transition-delay: 50ms
    __pacemaker_shown: "{{ __pacemaker_present_nodes | map('extract', hostvars, ['__pacemaker_units', 'stdout']) | map('default', '') | list }}"
    __pacemaker_plan: "{{ pacemaker_model | cloudvip.ha.pacemaker_resources(revisions=pacemaker_revisions, units=__pacemaker_shown) }}"
  when: inventory_hostname == __pacemaker_present_nodes | first

- name: Resources | Forget nodes that have left, and wait for missing ones
  ansible.builtin.include_tasks: resources_rare.yml
  vars:
    __pacemaker_departed: "{{ hostvars[__pacemaker_present_nodes | first].__pacemaker_applied.departed | default([]) }}"
  when: __pacemaker_departed | length > 0 or __pacemaker_applied.awaited | default([]) | length > 0

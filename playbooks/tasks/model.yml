---
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

- name: Keep the model
  ansible.builtin.import_tasks: keep_new_model.yml

- name: Refuse an elector that is not on each node itself
  cloudvip.ha.elector_info:
    host: "{{ cloudvip_model.electors[inventory_hostname] | default(cloudvip_model.elector) | urlsplit('hostname') }}"
  when: cloudvip_model.elector | default('') | length > 0
  # A mistake in the inventory stops the run for all clusters.
  any_errors_fatal: true

- name: Refuse networks whose routes would cut a node off
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: networks
    rolespec_validate: false
  when: cloudvip_model.routing is defined

# The role of the cloud checks this in every run, but only after fence agents, new PODs and the removal of a node.
- name: Refuse machines that are not the cluster that the cloud knows by this name
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: members
  when:
    - inventory_hostname == cloudvip_present_nodes[0]
    - __cloudvip_cloud.checks_removal
    - cloudvip_model.addresses != ansible_facts['cloudvip_vnic'].site.addresses | default({})

- name: Refuse addresses that another device uses
  ansible.builtin.include_role:
    name: cloudvip.ha.node
    tasks_from: neighbours
    rolespec_validate: false
  when:
    - inventory_hostname == cloudvip_present_nodes[0]
    - not cloudvip_model.exclusive
    - model_ask_neighbours | default(true)

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

- name: Refuse to harm an engine that runs, ours or somebody else's
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ preflight_role }}
    tasks_from: preflight
    rolespec_validate: false
  loop: "{{ __cloudvip_engine.preflights }}"
  loop_control:
    loop_var: preflight_role

- name: Try the health checks
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: try
    apply:
      become: true
  when: (cloudvip_model.checks | default([]) or cloudvip_model.services | default([]) | selectattr('check', 'defined') | list) is truthy

# After the other refusals, because it may have to install the agents.
- name: Try the fence devices
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: devices
    rolespec_validate: false
    apply:
      become: true
  when: cloudvip_model.fence_agents is defined

# Last, because it changes the cloud. Until here, the model predicts these interfaces.
- name: Give new PODs their interfaces
  ansible.builtin.include_tasks: pods.yml
  when: cloudvip_pods | default([]) is truthy

---
# The playbook attaches the interfaces of PODs next, so find all other mistakes now.
- name: Fit_vips | Compare the VIPs with the nodes' interfaces
  ansible.builtin.set_fact:
    __node_review: "{{ node_vips | cloudvip.ha.vip_review(vnics=__node_vnics, **(__node_inputs | combine({'predicted': true}))) }}"

- name: Fit_vips | Refuse VIPs that do not fit the nodes or the other clusters
  ansible.builtin.fail:
    msg: "{{ __node_refusal }}"
  vars:
    # The first cluster compares all of them: that takes the variables of every host.
    __node_problems: >-
      {{ (ansible_play_hosts | cloudvip.ha.cluster_conflicts(hostvars, groups, ansible_play_hosts_all)
          if ansible_play_hosts | first in node_nodes else [])
         + __node_review.problems
         + (__node_virtual_routers | cloudvip.ha.virtual_router_conflicts(
              ansible_play_hosts_all | map('extract', hostvars) | selectattr('__node_virtual_routers', 'defined')
              | map(attribute='__node_virtual_routers')) if node_engine | trim | lower == 'keepalived' else []) }}
  when: __node_problems | length > 0
  any_errors_fatal: true

# With PODs, the entry point `model` builds it again when they have their interfaces.
- name: Fit_vips | Store the model
  ansible.builtin.set_fact:
    node_built_model: "{{ __node_review.model }}"

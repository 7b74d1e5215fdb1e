---
# Most runs have none of it, and Ansible needs time for each task that it skips.
- name: Fit | Look at virtual routers, and at nodes that are silent or gone
  ansible.builtin.include_tasks: fit_rare.yml
  when:
    - inventory_hostname == __node_present_nodes | select('in', ansible_play_hosts) | first
    - node_engine | trim | lower == 'keepalived' or __node_silent | length > 0 or __node_former | length > 0

- name: Fit | Leave that cluster alone
  ansible.builtin.meta: end_host
  when: __node_present_nodes | difference(ansible_play_hosts) | length > 0

- name: Fit | Go on without the nodes that are absent
  ansible.builtin.include_tasks: absent.yml
  when: node_nodes | select('in', node_absent_nodes) | length > 0

# The playbook attaches the interfaces of PODs next, so find all other mistakes now.
- name: Fit | Compare the VIPs with the nodes' interfaces
  ansible.builtin.set_fact:
    __node_review: "{{ node_vips | cloudvip.ha.vip_review(vnics=__node_vnics, **(__node_inputs | combine({'predicted': true}))) }}"
  # The cluster's first node may have failed; then the next one does it.
  when: inventory_hostname == __node_present_nodes | select('in', ansible_play_hosts) | first

- name: Fit | Refuse VIPs that do not fit the nodes or the other clusters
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
  when:
    # Not `intersect`, which loses the order: only the first node knows the virtual routers.
    - inventory_hostname == __node_present_nodes | select('in', ansible_play_hosts) | first
    - __node_problems | length > 0
  any_errors_fatal: true

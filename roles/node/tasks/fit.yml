---
# Most runs have none of it, and Ansible needs time for each task that it skips.
- name: Fit | Look at virtual routers, and at nodes that are silent or gone
  ansible.builtin.include_tasks: fit_rare.yml
  when:
    - inventory_hostname == __node_present_nodes | select('in', ansible_play_hosts) | first
    - node_engine | trim | lower == 'keepalived' or __node_silent | length > 0 or __node_former | length > 0

- name: Fit | Leave that cluster alone
  ansible.builtin.meta: end_host
  when: __node_present_nodes is not subset(ansible_play_hosts)

- name: Fit | Go on without the nodes that are absent
  ansible.builtin.include_tasks: absent.yml
  when: node_nodes | select('in', node_absent_nodes) | length > 0

- name: Fit | Check the VIPs, once for the cluster
  ansible.builtin.include_tasks: fit_vips.yml
  # The cluster's first node may have failed; then the next one does it.
  when: inventory_hostname == __node_present_nodes | select('in', ansible_play_hosts) | first

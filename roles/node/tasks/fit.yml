---
# Most runs have none of it, and Ansible needs time for each task that it skips.
- name: Fit | Look at virtual routers, and at nodes that are silent, absent or gone
  ansible.builtin.include_tasks: fit_rare.yml
  when:
    - inventory_hostname == __node_first or __node_has_absent
    - node_engine | trim | lower == 'keepalived' or __node_silent | length > 0 or __node_former | length > 0 or __node_has_absent

- name: Fit | Leave a cluster alone if one of its nodes has failed
  ansible.builtin.meta: end_host
  when: __node_present_nodes is not subset(ansible_play_hosts)

- name: Fit | Check the VIPs, once for the cluster
  ansible.builtin.include_tasks: fit_vips.yml
  when: inventory_hostname == __node_present_nodes | first

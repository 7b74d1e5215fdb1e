---
# The other clusters compare their virtual routers with these.
- name: Fit_rare | List the cluster's virtual routers
  ansible.builtin.set_fact:
    __node_virtual_routers: >-
      {{ node_vips | cloudvip.ha.virtual_routers(
           cluster=node_cluster, vnics=__node_vnics, pods=node_pods, virtual_router_ids=node_virtual_router_ids) }}
  when:
    - inventory_hostname == __node_present_nodes | first
    - node_engine | trim | lower == 'keepalived'

- name: Fit_rare | Refuse a cluster of which a node does not answer
  ansible.builtin.fail:
    msg: "{{ (['Nothing was touched in cluster ' ~ node_cluster ~ '.'] + __node_silent) | join('\n- ') }}"
  when:
    - inventory_hostname == __node_first
    - __node_silent | length > 0

- name: Fit_rare | Refuse to forget a node that still runs keepalived
  ansible.builtin.include_tasks: former.yml
  when:
    - inventory_hostname == __node_present_nodes | first
    - __node_former | length > 0

- name: Fit_rare | Go on without the nodes that are absent
  ansible.builtin.include_tasks: absent.yml
  when:
    - __node_has_absent
    - __node_present_nodes is subset(ansible_play_hosts)

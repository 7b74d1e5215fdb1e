---
# Each check covers the whole cluster, so only its first node reports.
- name: Preflight | Refuse bad input before any connection
  ansible.builtin.fail:
    msg: "{{ __node_refusal }}"
  vars:
    __node_missing: "{{ __node_present_nodes | difference(ansible_play_hosts_all) }}"
    __node_part: >-
      nodes in this run = {{ ansible_play_hosts_all | intersect(node_nodes) }}: expected all of cluster '{{ node_cluster }}', {{ node_nodes }}.
      Run without --limit, or with the cluster as the limit. If a node is down, leave it out with
      -e cloudvip_absent_nodes={{ __node_missing | join(',') }}
    # With `+` in place of `flatten`, Ansible would not name a variable that is undefined.
    __node_problems: >-
      {{ (node_nodes | cloudvip.ha.absent_problems(absent=node_absent_nodes, groups=groups))
         or ([__node_part] if __node_missing else
             [node_vips | cloudvip.ha.vip_problems(settings=__node_placeholders, **__node_inputs),
              node_nodes | cloudvip.ha.cluster_differences(hostvars, (['vips'] + (__node_of_cluster | list)) | map('regex_replace', '^', 'cloudvip_')),
              node_nodes | cloudvip.ha.role_input_problems(
                hostvars, ['node', 'firewall', 'vip_agent', node_engine | trim | lower, node_cloud | default('oci', true) | trim | lower])]
             | flatten | unique) }}
  when:
    - inventory_hostname == node_nodes | select('in', ansible_play_hosts_all) | first
    - __node_problems | length > 0
  # A mistake in the inventory stops the run for all clusters, a node that does not answer only for its own.
  any_errors_fatal: true

- name: Preflight | Learn the interfaces
  cloudvip.ha.vnic_facts:
    cloud: "{{ node_cloud | default('oci', true) | trim | lower }}"
    metadata_url: "{{ node_openstack_metadata_url if 'openstack' in node_cloud | default('', true) | lower else node_metadata_url }}"
  register: __node_asked
  # `fit` reports the nodes that did not answer.
  any_errors_fatal: false
  ignore_unreachable: true
  ignore_errors: "{{ inventory_hostname in node_absent_nodes }}"
  # Only root may read the mover's configuration.
  become: true

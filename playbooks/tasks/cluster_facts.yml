---
- name: Store each node's cluster name and node lists as facts
  ansible.builtin.set_fact:
    cloudvip_cluster: "{{ lookup('cloudvip.ha.cluster', 'name') }}"
    cloudvip_nodes: "{{ lookup('cloudvip.ha.cluster', 'nodes') }}"
    # cloudvip_absent_nodes is parsed with a regex, because `-e` passes it as a string.
    cloudvip_present_nodes: >-
      {{ lookup('cloudvip.ha.cluster', 'nodes') | reject('in', cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+')) }}

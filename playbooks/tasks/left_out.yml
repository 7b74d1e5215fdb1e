---
- name: Say which nodes this run has left out
  ansible.builtin.debug:
    msg: >-
      {{ left_out | join(', ') }} of cluster '{{ cloudvip_cluster }}' {{ 'was' if left_out | length == 1 else 'were' }} left out. When up again,
      run site.yml without cloudvip_absent_nodes: until then, {{ 'it' if left_out | length == 1 else 'they' }} would serve the VIPs as they were before.
  vars:
    left_out: "{{ cloudvip_nodes | reject('in', cloudvip_present_nodes) | list }}"
  when:
    - inventory_hostname == cloudvip_present_nodes | first
    - left_out | length > 0

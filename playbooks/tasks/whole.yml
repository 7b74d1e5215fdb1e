---
# A cluster changes only while the run has all of its nodes, except those that a person has listed as absent. The other clusters go on.
- name: Leave absent nodes out, and a cluster alone if one of its nodes has failed
  ansible.builtin.meta: end_host
  when: inventory_hostname not in cloudvip_present_nodes or cloudvip_present_nodes is not subset(ansible_play_hosts)

---
# A cluster changes only while the run has all of its nodes, except those that a person has listed as absent. The other clusters go on.
- name: Skip absent nodes, and clusters with a failed node
  ansible.builtin.meta: end_host
  when: inventory_hostname not in cloudvip_present_nodes or cloudvip_present_nodes is not subset(ansible_play_hosts)

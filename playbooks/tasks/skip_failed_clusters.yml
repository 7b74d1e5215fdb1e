---
# Change a cluster only while all of its nodes are still in the play, except those in cloudvip_absent_nodes. Other clusters continue.
- name: Skip absent nodes, and clusters with a failed node
  ansible.builtin.meta: end_host
  when: not __cloudvip_all_nodes_in_play

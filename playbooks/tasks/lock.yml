---
# Take, renew or release the lock on all nodes of the cluster. Only the cluster's first host in the batch acts, so only that host can fail.
#   lock_state               taken; renewed, which fails if the run has lost the lock; or released
#   lock_nodes               the nodes to lock; `cloudvip_nodes` by default
#   lock_despite_dead_nodes  skip unreachable nodes, even if they are not listed as absent
# Absent nodes are locked too if they are reachable, so that two runs with different absent nodes still exclude each other. Every run locks the nodes
# in the order of their names, regardless of the inventory's order.
- name: Take, renew or release the lock against concurrent runs
  cloudvip.ha.run_lock:
    state: "{{ lock_state }}"
    cluster: "{{ cloudvip_cluster }}"
    last: "{{ ansible_loop.last }}"
    optional: "{{ lock_despite_dead_nodes | default(false) or lock_node not in cloudvip_present_nodes }}"
    breaking: "{{ cloudvip_break_lock | default('', true) }}"
  delegate_to: "{{ lock_node }}"
  become: true
  loop: "{{ lock_nodes | default(cloudvip_nodes) | sort(case_sensitive=true) if lock_hosts[:1] == [inventory_hostname] else [] }}"
  loop_control:
    loop_var: lock_node
    extended: true
  vars:
    lock_hosts: "{{ cloudvip_present_nodes | select('in', ansible_play_batch) | list }}"

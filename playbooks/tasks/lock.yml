---
# Take, renew or release the lock on all nodes of the cluster. Only the cluster's first host in the batch acts, so only that host can fail.
#   lock_state               taken; renewed, which fails if the run has lost the lock; or released
#   lock_nodes               the nodes, if they are not those of `cloudvip_nodes`
#   lock_despite_dead_nodes  take the lock without the nodes that do not answer, also if they are not listed as absent
# Absent nodes are tried too, so that runs with different absent nodes meet. All runs use the order of the names, whatever their inventories say.
- name: Let one run at a time change the cluster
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

---
# Show where the VIPs are, and fail for each cluster that does not serve them or would not fail over.
# It ends its play, so import it last. The play has all nodes of the clusters to judge, and no `serial`. It may be given:
#   verdict_strict    fail for every problem, also for a node in standby
#   verdict_timeout   seconds to wait for what heals by itself
#   verdict_expected  the nodes with which the run began, so that it names the nodes that were left out and the clusters that have failed
- name: Judge the clusters
  ansible.builtin.import_tasks: verdict_round.yml
  vars:
    verdict_began: 0

- name: Wait for what may heal by itself
  ansible.builtin.include_tasks: verdict_round.yml
  vars:
    verdict_began: "{{ verdict_found.began }}"
  loop: "{{ verdict_found.rounds }}"
  loop_control:
    loop_var: verdict_round

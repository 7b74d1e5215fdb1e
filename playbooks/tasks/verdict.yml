---
# The final status check (the verdict): show the VIPs' holders, and fail for each cluster that does not serve its VIPs or could not fail over.
# This file ends the play, so import it last. The play must have all nodes of the clusters, and no `serial`. Optional variables:
#   verdict_strict    fail for every problem, also for a node in standby, and trust no cached answer of the cloud
#   verdict_fresh     trust no cached answer of the cloud
#   verdict_known     the node's answer for the first round, if the run has one that is still true
#   verdict_fails     false to leave the failure to the importing playbook, which reads the fact cloudvip_status
#   verdict_timeout   seconds to wait for transient problems to clear
#   verdict_expected  the nodes with which the run began, so that the report can name skipped nodes and failed clusters
- name: Check the clusters' status
  ansible.builtin.import_tasks: verdict_round.yml
  vars:
    verdict_began: 0

- name: Repeat the status check until transient problems have cleared
  ansible.builtin.include_tasks: verdict_round.yml
  vars:
    verdict_began: "{{ __verdict_found.began }}"
  loop: "{{ __verdict_found.rounds }}"
  loop_control:
    loop_var: verdict_round

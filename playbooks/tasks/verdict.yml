---
# The end of a playbook: show where the VIPs are, and fail for each cluster that does not serve them or would not fail over.
# Import it into a play without `serial` that has all nodes of the clusters to judge. It may be given:
#   verdict_strict    fail for every problem, also for a node in standby
#   verdict_timeout   seconds to wait for what heals by itself
#   verdict_expected  the nodes with which the run began, so that it names the clusters for which it has failed before
- name: Judge the clusters
  # In check mode, a run has not made the changes that it would be judged by.
  when: not ansible_check_mode or verdict_strict | default(false)
  block:
    - name: Ask the nodes and compare their answers
      ansible.builtin.import_tasks: verdict_round.yml
      vars:
        verdict_began: 0

    - name: Wait for what may heal by itself
      ansible.builtin.include_tasks: verdict_again.yml
      when: inventory_hostname in verdict_found.again

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ verdict_found.report }}"
      run_once: true

    - name: Fail for a cluster that is not well
      ansible.builtin.fail:
        msg: "{{ verdict_found.failures[inventory_hostname] }}"
      when: inventory_hostname in verdict_found.failures

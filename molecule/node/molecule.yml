---
# Two nodes in one subnet are no routers, so force the setting to test forwarding. Also enable time sync, which the lab's inventory disables.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
        - '--extra-vars={"node_model": "{{ lookup(''cloudvip.ha.cluster'', ''model'') | combine({''router'': true}) }}", "node_time_sync": true}'
  playbooks:
    cleanup: cleanup.yml

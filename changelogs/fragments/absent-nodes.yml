---
minor_changes:
  - playbooks - C(cloudvip_absent_nodes) names nodes that are down. The site playbook then changes the cluster without them.
    When they are back, the next run brings them up to date, also one that has taken over meanwhile. Until then, the playbook
    C(status) reports that the nodes differ.

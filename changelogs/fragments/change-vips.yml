---
minor_changes:
  - The playbook ``playbooks/vips.yml`` (``cloudvip.ha.vips``) adds, changes and removes VIPs and PODs of running
    clusters, and looks at nothing else.
  - In a clone, ``site.yml --tags vips`` runs that playbook.

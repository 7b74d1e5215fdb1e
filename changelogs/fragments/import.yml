---
major_changes:
  - "``import_playbook: cloudvip.ha.site`` is supported, as are imports of ``vips`` and ``status``. ``docs/own-playbook.md`` has a complete example."
minor_changes:
  - After ``site.yml``, ``vips.yml`` and ``status.yml``, each node has the fact ``cloudvip_status``, with the verdict and each VIP's holder and public IP.
    With ``status_fails=false``, ``status.yml`` does not fail for a cluster's problems.
  - The roles need no ``group_vars`` in a playbook of your own. A role that is played without the cluster's model names the page to read, and the examples
    in the roles' READMEs run as they stand.
breaking_changes:
  - "``cloudvip_cluster`` and ``cloudvip_nodes`` now count in the inventory's ``group_vars/all`` and in the ``vars`` of ``hosts.yml``. If a cluster was
    built while its name was ignored there, a run refuses the new name with every engine. Set ``cloudvip_cluster`` to the name that the refusal prints."
  - A run refuses ``cloudvip_*`` settings in the ``group_vars`` or ``host_vars`` beside an importing playbook, which Ansible never gave to cloudvip's plays.
    Move them beside the inventory. A run also refuses two of its clusters with the same name.
bugfixes:
  - "``--tags`` of an importing playbook no longer fails the run."
  - After an import of cloudvip's playbook, Ansible no longer replaces your own role ``firewall``, ``keepalived`` or ``node`` with the collection's.

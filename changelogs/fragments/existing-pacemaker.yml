---
major_changes:
  - The engine ``existing_pacemaker`` serves VIPs in a Pacemaker cluster that you have built. ``site.yml`` installs the agent and prints the resource,
    and never changes the cluster. See ``docs/existing-pacemaker.md``, also for the way from ``ocivip``.
minor_changes:
  - The module ``pacemaker_info`` returns the ``group`` and the ``revision`` of cloudvip's resources.
bugfixes:
  - The stop of ``ocf:cloudvip:vips`` no longer fails for a resource with an invalid ``group``, or for a deleted one with an ID of your own.

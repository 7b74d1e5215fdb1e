---
minor_changes:
  - A run of ``site.yml`` with nothing to do takes less than half of the time and of the controller's CPU.
  - New module ``node_info`` and filter ``is_written``, with which the roles leave out calls that would change nothing.
  - New module ``oci_preview``, which finds out in one call what several modules would change.
  - New lookup ``template``, which calls Ansible's own without a copy of all variables.
  - The settings for apt, needrestart and corosync's unit say ``Ansible managed``, whatever ``ansible_managed`` is set to.

---
minor_changes:
  - A run of ``site.yml`` with nothing to do takes less than half of the time and of the controller's CPU.
  - New module ``node_info`` and filter ``is_written``, with which the roles leave out calls that would change nothing.
  - The module ``pacemaker_cib`` returns as soon as the cluster has applied a change, up to two seconds earlier.
  - The module ``vnic_facts`` also returns the addresses of the node's VIPs.
  - The module ``files`` does not repeat the contents of files in its result's ``invocation``.
  - New module ``oci_preview``, which finds out in one call what several modules would change.
  - New lookup ``template``, which calls Ansible's own without a copy of all variables.
  - The settings for apt, needrestart and corosync's unit say ``Ansible managed``, whatever ``ansible_managed`` is set to.

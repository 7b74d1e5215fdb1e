---
minor_changes:
  - A run of ``site.yml`` with nothing to do takes about half the time, and half of the controller's CPU.
  - New module ``node_info`` and filter ``is_written``, with which the roles leave out calls that would change nothing.
  - New module ``oci_preview``, which finds out in one call what several modules would change.

---
minor_changes:
  - Each group in ``cloudvip status --json`` has the new key ``failed_services``.
breaking_changes:
  - A run refuses a disk with ``essential`` set to false before an essential service, which could start without the disk.
  - Beside a disk, a run refuses ``pacemaker_properties`` that ignore the quorum, or disable fencing or the startup probes.
bugfixes:
  - A run refuses, and the verdict reports, any unit that would mount a service's disk on a standby. ``RequiresMountsFor=``, as in
    Debian's ``postgresql@.service``, did that despite ``noauto``. Remove the disk from ``/etc/fstab``.
  - The verdict tries a write on the holder's disk, and so notices a file system that has shut down, is full or hangs.
  - A failback waits while a terminal session uses the group's disk.
  - A service that has failed on a node, or is banned from it, no longer prevents the move of another VIP group to that node.
  - The health service logs it if it cannot clear a failure in Pacemaker.
  - A failed claim is no longer forgotten because the cloud has also denied reading the VIP.

---
minor_changes:
  - cloudvip maintenance - the new command and the playbook ``maintenance.yml`` take a node out of service without loss, with a reason,
    and put it back once a takeover has proved to work. The state survives a reboot, and shows in the status, the history and the metrics.
  - update.yml - a node is in maintenance during its update. After an interruption, run the playbook again or ``cloudvip maintenance off``.
  - alerts - a node in maintenance raises only ``CloudvipMaintenanceForgotten``. The rules now need Prometheus 2.26 or newer.
bugfixes:
  - site.yml, vips.yml - no longer start an engine that a person has stopped and disabled on a node.
  - cloudvip doctor - reports a disabled ``corosync.service`` or ``corosync-qdevice.service``.

---
minor_changes:
  - "``drill.yml`` takes the holder's link down with ``drill_kind=link`` and ``drill_interface``. The node restores the link with its addresses and
    routes, even if the controller is lost."
bugfixes:
  - "``drill.yml`` waits for slow services as long as their timeouts allow. The drill ``stop`` failed if they took over 30 seconds to stop, and
    ``reboot`` could end before the reboot."

---
minor_changes:
  - >-
    An idle standby uses half as much CPU or less, and writes almost nothing into the journal. With the engines ``pacemaker`` and
    ``keepalived``, the health service starts the repair of the interfaces and the renewal of the token when they are due, and
    their timers are only a safety net.
  - >-
    With these engines, a deleted policy rule, route or table is back within 5 s instead of 30 s. So is an interface that cloudvip
    configures and that somebody has set down. Stop ``cloudvip-interfaces.timer`` to prevent that, as before.
  - systemd restarts a health service that has hung for a minute.

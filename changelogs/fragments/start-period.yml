---
minor_changes:
  - A start of a service is proved after 10 s of uptime. A planned move waits for that, and the verdict names a service that
    has yet to reach it.
bugfixes:
  - An application with ``Restart=`` that needs a few retries while its database warms up is served again. With 0.6.0, the
    group moved between healthy nodes for ever, beginning at the first move after an upgrade. systemd may now retry for a start
    period of 60 s, so a unit with ``Restart=`` that can never start on a node loses the group only after that time.
  - A node on which a service dies within 50 s of its start no longer counts as tested.
  - The group moves if a service's start waits for a unit that hangs. If a required unit needs longer than 90 s, raise the
    service's ``TimeoutStartSec``.
  - With Pacemaker, ``cloudvip move`` ends if the service fails on both nodes.
  - With keepalived, ``cloudvip move`` no longer reports a success at the moment at which the new master gives the group up.

---
minor_changes:
  - A service with an OCF agent takes ``timeouts`` for ``start``, ``stop`` and ``monitor``. Changing them restarts nothing.
bugfixes:
  - With Pacemaker, planned moves, maintenance and updates wait for a service as long as its timeouts allow. They failed after a minute.
  - With Pacemaker, a service that leaves the inventory is stopped with its own timeout. After 20 seconds, its node was fenced or the service blocked.
  - A run waits for a slow service that it starts or restarts, also beyond ``pacemaker_wait_timeout``.

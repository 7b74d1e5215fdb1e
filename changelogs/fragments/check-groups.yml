---
minor_changes:
  - >-
    A health check with ``group`` concerns only that VIP group. ``cloudvip_check_success`` then has the label ``group``. Take the new
    ``alerts.yml``, whose ``CloudvipStandbyCheckFails`` also fires for a node that holds another group.
  - >-
    The refusal of a check such as ``killall -0 haproxy`` names ``type: process``. That of a wrapper unit names the units behind it, such as
    ``postfix@-``.
bugfixes:
  - >-
    A run refuses a new health check that fails on every node before it changes anything, and says what to do if the program needs the VIP
    first. It used to build the cluster, and fail after two minutes because no node had the VIP.
  - A service's ``test`` that needs the VIP no longer fails on a standby if its error does not name the address, as with ``postfix check``.

---
major_changes:
  - >-
    Flap damping is gone, because it could keep a VIP at a dead service beside a working one. Every failed check or essential service fails
    over. Only a group that fails within 20 s of each claim on every node is paced, by 45 s. ``cloudvip reset-damping`` still resets the counts.
minor_changes:
  - The event ``flapping``, the metric ``cloudvip_group_flapping`` and the alert ``CloudvipGroupFlapping`` report a group that keeps failing.
  - Giving way and failback have one budget of three moves an hour, without growing pauses. A fenced node is restarted up to three times an hour.
  - Pacemaker forgets the failure of a service after 45 s instead of ten minutes.
  - During an upgrade, nodes of different releases fail over, but a planned move between them needs ``--force``.
bugfixes:
  - A holder that has missed the addition of a VIP hands the group to a node that knows the VIP.
  - With keepalived, a node that has missed a change of the virtual router ID takes nothing from the holder.
  - A holder gives way only to a node that passes ``cloudvip doctor``, and a suspended playbook delays that by a minute at most.
  - The FAULT state of a killed move expires, and so does a move in the health messages. A single false health message has no lasting effect.

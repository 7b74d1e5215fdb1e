---
bugfixes:
  - If several groups had the virtual router id of another, the remedies gave all of them the same new id. Each remedy now has
    the whole value of ``cloudvip_virtual_router_ids``.

---
minor_changes:
  - >-
    inventory - ``inventory/prod-hetzner`` and the script ``playbooks/files/hetzner-floating-ip`` move floating IPs in Hetzner Cloud.
    They have run only against the emulation of ``lab up --cloud hetzner``.

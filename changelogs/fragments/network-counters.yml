---
minor_changes:
  - >-
    Routers count the bytes and packets of each entry of ``networks`` in each direction, and what its filter has dropped. See ``networks``
    in ``cloudvip status --json``, the metrics ``cloudvip_network_*_total``, and two new panels of the dashboard.

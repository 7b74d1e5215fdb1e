---
minor_changes:
  - Each node may have its own ``cloudvip_elector``, and with ``cloudvip_elector_tls`` it speaks TLS, also with a client certificate.
bugfixes:
  - A run refuses a changed ``cloudvip_elector`` with which the leader would lose its VIPs.

---
release_summary: >-
  Run ``site.yml`` to upgrade. **With services**, upgrade before their next start: 0.6.0 moves a group between healthy nodes for ever if an
  application needs a few retries while its database warms up. **With a shared disk**, upgrade because 0.6.0 does not notice a unit that mounts
  the disk on a standby, as Debian's PostgreSQL does, which can corrupt it. The verdict now reads the cloud's security rules, so it can report a
  missing rule in a cluster that was well before. New are a VIP's ``ports`` and ``mtu``, and the engine ``existing_pacemaker``.

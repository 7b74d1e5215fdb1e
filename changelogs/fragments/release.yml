---
release_summary: >-
  A release of fixes. Run ``site.yml`` to upgrade. **With services**, upgrade because 0.5.0 keeps the VIPs at a service that crashes in a
  loop, and Pacemaker can lose a failure during a slow start or stop. **With a quorum device**, upgrade because a run of 0.5.0 can stop all
  VIPs while a node is down. **With VNICs that were configured by hand** or by ``oci-network-config``, upgrade before the next reboot, at which
  they lose their addresses. Before you upgrade, read the entries below on a service's ``files``, a router's ``networks``, and
  Pacemaker's ``load-threshold``.
minor_changes:
  - The command ``make test-all`` takes no ``SEED``. ``make story-NAME`` runs one part of it, and ``make soak`` the rare and long cases.

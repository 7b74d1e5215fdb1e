---
minor_changes:
  - A run and ``status.yml`` warn of a service's socket unit that listens on a standby, where nothing answers its connections.

---
minor_changes:
  - A run names the objects that it finds without the cluster's tags. They count as brought, and a teardown does not delete them.

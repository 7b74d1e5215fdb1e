---
minor_changes:
  - Each run shows the VIPs' public addresses, and says which are new. Its summary lists the changes in the cloud.
  - A cluster whose machines were all terminated gets its addresses back on new ones.
breaking_changes:
  - In a cloud, a run refuses an inventory that lacks a member whose instance still exists. Remove it with
    ``remove_node.yml``, or name it in ``cloudvip_former_nodes``.
  - A teardown also deletes the cluster's VIPs that the inventory lacks.
  - In Oracle Cloud, the public IPs of older versions and the private IPs of 0.1.0 have no mark. They count as brought, so
    a teardown names them and does not delete them.
bugfixes:
  - A second cluster of the same name is refused by every playbook. It used to take the first one's permissions or security
    group, and its teardown deleted them.
  - Addresses that you have brought are given back and no longer deleted, and what serves somebody else by now is left alone.
  - A VIP keeps its public address when it is renamed, or when somebody has deleted its private address.
  - In Oracle Cloud, a route rule is deleted with its line, and the source/destination check is put back.
  - The line that a run offers for a VIP that the inventory lacks is accepted when it is pasted.

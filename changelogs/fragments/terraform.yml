---
minor_changes:
  - >-
    Terraform - ``availability_domain = [1, 2]`` puts the nodes into two availability domains, and ``shape`` takes a value for each node.
  - >-
    Terraform - Oracle chooses the fault domains of new nodes, unless ``fault_domains`` is set. Existing nodes stay where they are.
  - >-
    Terraform - version 1 of the metadata service is disabled, which some tenancies demand. The next ``apply`` disables it on existing
    nodes too, without a restart.
bugfixes:
  - >-
    Terraform - ``cloudvip_vips`` and ``cloudvip_pods`` in ``group_vars`` add to the generated lists, which are now also in
    ``cloudvip_generated_vips`` and ``cloudvip_generated_pods``. If you have dropped the VIP ``service`` on purpose, list it with
    the state ``absent`` before the next run.
  - >-
    Terraform - a lower ``pods`` has the playbook remove the POD before its subnet is deleted, and a failed ``apply`` leaves the inventory.
  - >-
    Terraform - a change that would restart or replace both nodes at once is refused, and so is a shape of another architecture.
  - >-
    Terraform - an ``apply`` keeps the routes of VIPs in the nodes' route table.
  - >-
    A teardown deletes the private IP of a POD also if no node has a VNIC in its subnet.
  - >-
    The line that a run offers for deleting a leftover VIP is accepted also if a node has no interface in its subnet, or has several.

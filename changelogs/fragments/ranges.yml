---
security_fixes:
  - >-
    When a run gives a customer's addresses to another customer, the routers delete the first one's connections. Their
    packets could reach the second customer, also at ports that its filter closes.
breaking_changes:
  - >-
    A run with ``cloudvip_absent_nodes`` refuses to give a customer's ``mapped_to`` or ``destination`` to another customer,
    because the absent node would still send those packets to the first one. Choose other addresses, or make that change
    when all nodes are up.

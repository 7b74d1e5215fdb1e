---
major_changes:
  - >-
    An entry of ``networks`` takes ``inbound`` and ``outbound``, which admit only the listed connections to and from a customer, and
    ``mapped_to``, which lets customers behind different PODs have the same addresses.
minor_changes:
  - A VIP may have 2500 ``networks``, and runs and the verdict are faster with thousands of them.
  - The manual shows how two routers share the load.
breaking_changes:
  - >-
    A run refuses a POD whose traffic enters the routers through a VIP of another group, if SNAT, a filter or firewalld is on the way. Its
    customers were cut off whenever the groups were on different nodes, while the verdict said that all was well. Give the POD's group a
    transit VIP of its own, and lead the customers' routes there. A running cluster goes on as it is until then.
  - >-
    Routers no longer forward what the cloud admits only because of a VIP's ``ports``. If you have opened forwarded traffic that way, add a
    security rule of your own for it before you upgrade. What your own rules admit is forwarded as before.
security_fixes:
  - An entry of ``ports`` on a router's VIP also opened that port of every host beyond the router.
bugfixes:
  - Overlapping ``networks`` of a new POD are refused before its VNICs are attached.

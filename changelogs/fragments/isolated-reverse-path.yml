---
security_fixes:
  - >-
    The packets of a customer that was removed from ``networks`` still reached the vendor. An ``isolated`` interface now forwards only
    from sources to which a route leads back through it.

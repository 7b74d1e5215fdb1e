---
bugfixes:
  - >-
    A flag of a fence device that is ``false``, ``0``, ``no`` or ``off`` no longer acts as true with fence-agents 4.12 and
    newer. ``ssl_insecure: false`` switched the check of the certificate off, and with ``missing_as_off: false`` a machine
    that was not found counted as fenced. The next run proves such a device again.
  - Two nodes whose fence devices have the same address and plug are refused, also if other options differ.

---
breaking_changes:
  - >-
    A run refuses shell syntax, such as ``|``, ``&&``, ``>``, ``$NAME`` or ``*`` in a path, in the command of a health check, of a service's
    check or test, and of a hook. No shell runs these commands, so such a check might never fail. Before you upgrade, write
    ``/bin/sh -c 'COMMAND'``. If the character is meant for the program, put its argument in single quotes.
  - If a health check has arguments, or a URL with a query, ``cloudvip check`` needs root.
security_fixes:
  - >-
    Every user of a node could read the arguments of a health check, such as the password in ``mysqladmin -pWORD ping``. The arguments of checks
    and tests also appeared in ``--diff``, in ``cloudvip_model``, in the fact ``cloudvip_vnic``, in some refusals, and in the journal if the program
    repeated them. The next run corrects the mode of ``/etc/cloudvip/checks.json``. Change such passwords.

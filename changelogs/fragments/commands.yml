---
breaking_changes:
  - >-
    A run refuses shell syntax, such as ``|``, ``&&``, ``>``, ``$NAME`` or ``*`` in a path, in the command of a health check, of a service's
    check or test, and of a hook. No shell runs these commands, so such a check might never fail. Before you upgrade, write
    ``/bin/sh -c 'COMMAND'``. If the character is meant for the program, put its argument in single quotes.

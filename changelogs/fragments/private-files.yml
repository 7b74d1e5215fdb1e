---
security_fixes:
  - files - a file gets its final mode when it is created. Before, every user of a node could read the OpenStack credential and the URLs of web hooks
    for a moment.
  - files - ``--diff`` no longer shows the text of a file that not everybody may read. It showed the OpenStack credential when fencing was switched off.

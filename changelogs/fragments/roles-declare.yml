---
minor_changes:
  - roles - each role lists its packages, files and units in ``vars/main.yml``, and skips its tasks on a node that has all
    of them. The first run after an upgrade plays every task once.
  - >-
    pacemaker, node, vip_agent - the files ``vars/RedHat.yml`` and their like are gone; ``vars/main.yml`` has a table for
    each thing that differs between platforms.
  - site - a node that waits for a permission prints a line every ten seconds. It waits by itself, also if another node has
    a failure that needs a person.
  - playbooks - they do not change the garbage collector of Ansible's processes.

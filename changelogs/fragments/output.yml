---
minor_changes:
  - >-
    A first ``--check --diff`` shows ``config.json`` and a checksum of the agent in place of its source. A change that is the same on
    several nodes is shown once.
  - files - ``hidden_keys`` shows a private JSON file in the diff, without these keys.
bugfixes:
  - >-
    An unexpected exception in a module or an action shows its type, message and location. With ansible-core 2.19 and newer, a run could
    fail without any reason.
  - The playbooks work with ``strategy = free`` in ``ansible.cfg``. ``--start-at-task`` and ``serial`` are refused by name.
  - A missing sudo password gets a fitting remedy.
  - A run does not wait for a node in standby, or for a VIP that its holder does not know.
  - The summary of a run names renamed nodes, lists changes of tags last, and mentions a missing firewall once.

---
major_changes:
  - >-
    ``cloudvip_cloud: command`` moves VIPs at any hoster through a script of your own with ``claim`` and ``locate``, with every engine. The playbook
    installs the script and its secrets after a trial on every node. See ``docs/command.md``.

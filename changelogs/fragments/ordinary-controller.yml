---
minor_changes:
  - probe - runs the program ``ping`` for a user who may open no ICMP socket, and returns it as ``program``. ``dry_run`` only checks that it can ping.
  - pacemaker role - with dnf, packages that no repository has for a new node are refused before anything is created in the cloud.
bugfixes:
  - The playbook ``drill`` works for an ordinary user, on macOS, and with round trips of more than 0.2 s. If the prober cannot ping, it fails at once.
  - The playbook ``drill`` does not use sudo on the controller if the inventory sets ``ansible_become`` for all hosts.
  - pacemaker_cib - with Pacemaker 3.0.2 or newer, a change that brings the first warning of ``crm_verify`` is no longer refused.

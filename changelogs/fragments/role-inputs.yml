---
bugfixes:
  - A wrong input of a single role, such as C(firewall_provider), is refused before anything changes, not when the role begins,
    also if it is among the C(vars) of a playbook that imports ``site.yml``.

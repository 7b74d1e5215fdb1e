---
minor_changes:
  - The new playbook ``report`` writes one file to attach to a bug report. It has no secrets, and addresses and cloud IDs are replaced.

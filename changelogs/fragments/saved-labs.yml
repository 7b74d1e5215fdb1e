---
minor_changes:
  - >-
    lab - ``lab save NAME`` saves the nodes' disks and the cloud while the cluster runs, and ``lab restore NAME`` boots them again in any lab.
    ``lab saved`` lists the saved labs, and ``lab forget NAME`` deletes one.
  - molecule - a bare ``molecule test`` builds a pair and fails it over.

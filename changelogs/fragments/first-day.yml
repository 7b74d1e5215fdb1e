---
release_summary: >-
  Terraform leads from an empty tenancy to a failover. A run deletes only what the cluster has provably made, routers fail closed,
  and the verdict covers all that a cluster has been given. Run ``site.yml`` to upgrade.
minor_changes:
  - The directory ``terraform/oci`` makes a network, two nodes and their inventory. ``lab up --topology empty`` can be its cloud.
  - With ``cloudvip_oci_iam`` set to false, a run needs no access to IAM. The controller can log in as Cloud Shell does.
  - In Oracle Cloud, VIPs take ``defined_tags``, and a run warns if all nodes are in one fault domain.
  - The playbook keeps ``dnf-automatic`` from the engines and ``ocid`` from the VIPs.
  - A drill pings the public addresses if it reaches no private one.
  - The commands ``lab ids`` and ``lab env`` show the lab's cloud to other programs.
bugfixes:
  - A time service that works is no longer replaced by chrony. On Debian and Ubuntu, a new chrony gets the cloud's server.
  - Pacemaker's repository is found under its other names, and a system without one is refused before anything is created.
  - An extra variable ``ansible_python_interpreter`` no longer hides the clouds' libraries from the controller.
  - The address of a POD that you have brought keeps its name.
  - Fencing is switched off after the trial, and the nodes lose the permission for it last, in the entry point ``absent`` of the cloud's role.

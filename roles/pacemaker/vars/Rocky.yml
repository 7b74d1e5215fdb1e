---
__pacemaker_packages: [corosync, dnf-plugins-core, pacemaker, resource-agents]

---
# Since 24.04 there is no package that has all agents.
__pacemaker_packages: [corosync, pacemaker, pacemaker-cli-utils, resource-agents-base]
# The first has only a few agents. Filesystem, for one, is in the second.
__pacemaker_agent_packages: [resource-agents-base, resource-agents-extra]

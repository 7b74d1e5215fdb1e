# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the sections of the configuration that no step of doctor tests, so that a new feature starts as untested."""

from typing import Iterator

from cloudvip.base.findings import Finding, untested
from cloudvip.report.doctor.node import ExaminedNode

# The sections for which a step reports passed, failed or untested. The cloud's own section is one of them.
_EXAMINED = (
    *("cloud", "groups", "former_groups", "generation", "interfaces", "shared_interfaces", "lingering"),
    *("router", "routing", "routed_groups", "services", "ocf_services", "fence_agents", "elector", "elector_tls"),
    *("vrrp", "engine_objects", "peer_traffic", "watches_health", "mtus", "foreign_engine"),
)
# The sections that only name or tune something.
_DESCRIPTIVE = ("version", "format", "cluster", "node", "nodes", "neighbours", "pace", "preferred_nodes", "site")


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Yield a finding for each section that is neither examined nor descriptive."""
    for name in sorted(set(node.config.file.names()) - {node.config.cloud, *_EXAMINED, *_DESCRIPTIVE}):
        yield untested(name, f"nothing tests the setting {name}", "run a drill")

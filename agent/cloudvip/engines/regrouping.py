# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge a split or renamed VIP group that config.json already has, and the engine does not know yet."""

import contextlib
from typing import Dict, List, Mapping, Sequence

from cloudvip.base.config import Config, ConfigError, EngineKnows
from cloudvip.base.findings import PLAYBOOK, Finding, defect


def former_groups_of(config: Config, known: Mapping[str, EngineKnows]) -> Dict[str, List[str]]:
    """Map each group that the engine lacks to the former groups that would start its VIPs in a failover.

    A group is left out if one of its VIPs would not be started.
    known: the engine's groups, each with the `engine_knows` that the engine passes to Mover.claim() for it.
    """
    started_by: Dict[str, str] = {}
    for name in known.keys() & config.former_groups.keys():
        with contextlib.suppress(ConfigError):
            started_by.update((vip.address, name) for vip in config.group_to_start(name, known[name]).vips)
    return {
        name: sorted({started_by[vip.address] for vip in group.vips})
        for name, group in config.groups.items()
        if name not in known and group.vips and all(vip.address in started_by for vip in group.vips)
    }


def regrouping_defects(former_names: Mapping[str, Sequence[str]]) -> List[Finding]:
    """Return a defect for each group that former_groups_of() found: a failover works, but a run has not finished."""
    text = "the engine does not know it yet, so its VIPs fail over with group "
    return [defect("group " + name, text + " and ".join(former), PLAYBOOK) for name, former in former_names.items()]

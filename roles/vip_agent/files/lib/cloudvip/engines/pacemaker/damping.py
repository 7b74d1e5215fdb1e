# SPDX-License-Identifier: GPL-3.0-or-later
"""Flap damping of essential services with Pacemaker.

Pacemaker clears a service's failures after its failure-timeout. If the service fails on all nodes, each expiry moves
the group to the next node. So a standby on which the service keeps failing bans the services from itself. The ban does
not keep the VIPs away if no other node is left, and a holder lifts its own ban.
"""

from typing import Any, Dict

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.core.damping import SERVICE, GroupDamping
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker import constraints, crm_mon

# Seconds between two crm_mon queries. Pacemaker shows a failure for ten minutes, so none is missed.
_EVERY = 30.0
# Prefix of the state files with each group's service failures and ban at the last crm_mon query.
_SEEN = "service-failures-"


def damp_services(mover: Mover, config: Config) -> None:
    """Count the failures of each group's services on this node, and set or lift the bans. Raises OSError."""
    objects = config.file.values().get("engine_objects", ())
    for group in (group for group in config.groups if crm_mon.SERVICES + group in objects):
        before = mover.state.read(_SEEN + group) or {}
        now, is_held = mover.clock.monotonic(), mover.state.has_claim(group)
        if is_held == before.get("held") and now < before.get("at", 0.0) + _EVERY:
            continue
        seen = dict(before, at=now, held=is_held)
        try:
            _update(mover, config.node, group, seen)
        except ProcessError:
            # Pacemaker may be stopped. A holder has to lift its ban without delay, so it tries again in the next round.
            if is_held:
                seen["held"] = None
        mover.state.write(_SEEN + group, seen)


def _update(mover: Mover, node: str, group: str, seen: Dict[str, Any]) -> None:
    """Count new service failures from crm_mon, set or lift this node's ban, and update `seen`. Raises ProcessError."""
    status, damping = crm_mon.query(), GroupDamping(mover, group, SERVICE)
    failures = crm_mon.service_failures(status, group, node)
    if set(failures) - set(seen.get("failures", ())):
        damping.record()
    seen["failures"] = failures
    # Avoid the prefix "cloudvip.": the playbook deletes unknown constraints that have it, which would move the group.
    name = f"cloudvip-damping.{group}.{node}"
    until = 0.0 if seen["held"] else damping.until()
    # Set each ban only once, so that an administrator can delete it.
    if until and until != seen.get("banned_until"):
        constraints.put(name, crm_mon.SERVICES + group, node, "-INFINITY", until)
    elif not until and (seen.get("banned_until") or status.find(f"bans/ban[@id='{name}.rule']") is not None):
        constraints.delete(name)
    seen["banned_until"] = until

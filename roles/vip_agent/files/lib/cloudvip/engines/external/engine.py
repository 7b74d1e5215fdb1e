# SPDX-License-Identifier: GPL-3.0-or-later
"""What an external election says of this node."""

from typing import Iterator

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, warning
from cloudvip.base.model import Presence
from cloudvip.base.state import State
from cloudvip.clouds.driver import Location, NodeView
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import SILENT, Engine, EngineStatus, Obstacle, is_active, stopped_units

_UNIT = "cloudvip-elector.service"
# The state file with the elector's last answer, which is one of these two or SILENT.
ELECTOR = "elector"
CHOSEN, NOT_CHOSEN = "this node", "not this node"
_MANAGED = "cloudvip: an external election decides where group {0} is, and undoes this within seconds.\n"


class External(Engine):
    """An elector that a service of ours asks, or that calls `cloudvip claim` itself."""

    name = "external"

    def is_set_up(self, config: Config) -> bool:
        """By the configuration."""
        return config.elector is not None

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """By the service and the elector's last answer. Nothing is known of an elector that calls the program."""
        if not config.elector:
            return EngineStatus(self.name)
        stopped = stopped_units(_UNIT)
        if stopped:
            return EngineStatus(self.name, tuple(stopped.values()))
        answer = _last_answer(mover.state)
        if answer == SILENT:
            # The query may have a secret.
            text = f"the elector does not answer at {config.elector.partition('?')[0]}"
            return EngineStatus(self.name, (Obstacle(text, "does it run, and is that its address?", SILENT),))
        return EngineStatus(self.name, master_of=tuple(config.groups) if answer == CHOSEN else ())

    def manual_move_warning(self, group: str, consequence: str) -> str:
        """If the service runs."""
        del consequence
        return _MANAGED.format(group) if is_active(_UNIT) else ""

    def examine(self, node: NodeView) -> Iterator[Finding]:
        """Warn that nobody leads, if the elector says no here and no other node has a VIP.

        It is no failure, because this node would take over as soon as it is elected.
        """
        refused = node.config.elector and _last_answer(node.state) == NOT_CHOSEN
        if refused and node.held and all(_no_other_node_has(place) for place in node.held.values()):
            text = (
                "no node leads, so nobody serves the VIPs: the elector has not chosen this node, and no other has them"
            )
            remedy = "ask the elector why (patronictl list); in a Patroni standby cluster, ask /leader, not /primary"
            yield warning("elector", text, remedy)


def _last_answer(state: State) -> str:
    return str((state.read(ELECTOR) or {}).get("word", ""))


def _no_other_node_has(place: Location) -> bool:
    # A cloud goes on delivering a released VIP to its last holder, so there only that node can tell.
    return place.presence is Presence.HERE or (place.presence is Presence.ELSEWHERE and not place.owner)

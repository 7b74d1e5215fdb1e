# SPDX-License-Identifier: GPL-3.0-or-later
"""What an external election says of this node."""

from typing import Iterator

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, failure, warning
from cloudvip.base.model import Presence
from cloudvip.base.state import State
from cloudvip.clouds.driver import Location, NodeView
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN, SILENT, Engine, EngineStatus, Obstacle, is_active, stopped_units

_UNIT = "cloudvip-elector.service"
# The state file with the elector's last answer.
ELECTOR = "elector"
_TLS = "correct cloudvip_elector_tls, or the files that it names"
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
        refusal = (mover.state.read(ELECTOR) or {}).get("refusal")
        if refusal:
            return EngineStatus(self.name, (Obstacle(f"TLS with the elector fails: {refusal}", _TLS),))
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

    def examine_change(self, node: NodeView, before: Config) -> Iterator[Finding]:
        """Ask the elector in the old way and in the new one: the holder would let go if the answers differ."""
        keys = ("elector", "elector_tls")
        is_same = all(before.file.values().get(key) == node.config.file.values().get(key) for key in keys)
        if is_same or not node.config.elector:
            return
        # Imported here: `cloudvip claim` loads this module, and needs no TLS in a plain network.
        from cloudvip.engines.external.question import ask

        old, new = ask(before).result if before.elector else SILENT, ask(node.config)
        others = [place.owner for place in node.held.values() if not _no_other_node_has(place) and place.owner]
        if new.refusal:
            yield failure("elector", f"TLS fails: {new.refusal}", _TLS)
        elif (old != SILENT and new.result == SILENT) or (old == CHOSEN and new.result != CHOSEN):
            text = f"its answer is '{new.result}' at the new URL, but '{old}' at the one in force"
            yield failure("elector", text, "correct cloudvip_elector or cloudvip_elector_tls")
        elif others and (old, new.result) == (NOT_CHOSEN, CHOSEN):
            text = f"the new URL answers 200 here, although {node.config.holder(others[0])} leads"
            yield failure("elector", text, "use a URL that answers 200 on the leader alone, such as /primary")


def _last_answer(state: State) -> str:
    return str((state.read(ELECTOR) or {}).get("word", ""))


def _no_other_node_has(place: Location) -> bool:
    # A cloud goes on delivering a released VIP to its last holder, so there only that node can tell.
    return place.presence is Presence.HERE or (place.presence is Presence.ELSEWHERE and not place.owner)

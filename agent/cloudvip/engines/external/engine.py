# SPDX-License-Identifier: GPL-3.0-or-later
"""The Engine for an external elector: this node's status, and the checks of `cloudvip doctor` and `trial`."""

from typing import Iterator

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, Level, failure, warning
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


class ExternalEngine(Engine):
    """The engine for an external elector, which our service polls or which runs `cloudvip claim` itself."""

    name = "external"

    def is_set_up(self, config: Config) -> bool:
        return config.elector is not None

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """Return the status from the polling service, the elector's last answer, and Patroni's own state."""
        from cloudvip.engines.external.patroni import UNTESTED_PROMOTION, examine_patroni

        if not config.elector:
            return EngineStatus(self.name, findings=(UNTESTED_PROMOTION,))
        stopped = stopped_units(_UNIT)
        if stopped:
            return EngineStatus(self.name, tuple(stopped.values()))
        answer = _last_answer(mover.state)
        tls_error = (mover.state.read(ELECTOR) or {}).get("refusal")
        if tls_error:
            return EngineStatus(self.name, (Obstacle(f"TLS with the elector fails: {tls_error}", _TLS),))
        if answer == SILENT:
            # Show the URL without its query string, which may contain a secret.
            text = f"the elector does not answer at {config.elector.partition('?')[0]}"
            return EngineStatus(self.name, (Obstacle(text, "check the elector and its URL", SILENT),))
        found = dict.fromkeys(examine_patroni(config, mover.clock.now()))
        obstacles = tuple(Obstacle(each.text, each.remedy) for each in found if each.level is Level.FAILURE)
        others = tuple(each for each in found if each.level is not Level.FAILURE)
        groups = tuple(config.groups) if answer == CHOSEN else ()
        return EngineStatus(self.name, obstacles, master_of=groups, findings=others)

    def manual_move_warning(self, group: str, consequence: str) -> str:
        del consequence
        return _MANAGED.format(group) if is_active(_UNIT) else ""

    def examine(self, node: NodeView) -> Iterator[Finding]:
        """Warn that there is no leader, if the elector has not chosen this node and no other node has a VIP.

        This is not a failure, because this node would take over as soon as it is elected.
        """
        refused = node.config.elector and _last_answer(node.state) == NOT_CHOSEN
        if refused and node.locations and all(_no_other_node_has(place) for place in node.locations.values()):
            text = (
                "no node leads, so nobody serves the VIPs: the elector has not chosen this node, and no other has them"
            )
            remedy = "ask the elector why (patronictl list); in a Patroni standby cluster, ask /leader, not /primary"
            yield warning("elector", text, remedy)

    def examine_change(self, node: NodeView, before: Config) -> Iterator[Finding]:
        """Query the elector with the old and new settings, and yield a failure if the change would move the VIPs."""
        keys = ("elector", "elector_tls")
        is_same = all(before.file.values().get(key) == node.config.file.values().get(key) for key in keys)
        if is_same or not node.config.elector:
            return
        # Lazy import: `cloudvip claim` loads this module, and needs no TLS in a plain network.
        from cloudvip.engines.external.query import query_elector

        old = query_elector(before).result if before.elector else SILENT
        new = query_elector(node.config)
        others = [place.owner for place in node.locations.values() if not _no_other_node_has(place) and place.owner]
        if new.tls_error:
            yield failure("elector", f"TLS fails: {new.tls_error}", _TLS)
        elif (old != SILENT and new.result == SILENT) or (old == CHOSEN and new.result != CHOSEN):
            text = f"its answer is '{new.result}' at the new URL, but '{old}' at the current URL"
            yield failure("elector", text, "correct cloudvip_elector or cloudvip_elector_tls")
        elif others and (old, new.result) == (NOT_CHOSEN, CHOSEN):
            text = f"the new URL answers 200 here, although {node.config.node_name(others[0])} leads"
            yield failure("elector", text, "use a URL that answers 200 on the leader alone, such as /primary")


def _last_answer(state: State) -> str:
    return str((state.read(ELECTOR) or {}).get("word", ""))


def _no_other_node_has(place: Location) -> bool:
    # A cloud keeps delivering a released VIP to its last holder, so only that node can detect a missing leader.
    return place.presence is Presence.HERE or (place.presence is Presence.ELSEWHERE and not place.owner)

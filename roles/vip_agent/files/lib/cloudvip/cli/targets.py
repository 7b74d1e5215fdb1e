# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the target of a planned move, by each node's own verdict on whether it could take over."""

import contextlib
from typing import Dict, List, Sequence, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.move import steering_to
from cloudvip.engines.peers import peers
from cloudvip.engines.reply import VerdictReason
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.report.connections import connections
from cloudvip.report.health import health_of
from cloudvip.report.inquiry import SHORT_VERDICT_TIMEOUT, SILENT, VERDICT_TIMEOUT, inquire, objections

# Seconds to wait for a temporary objection to clear. A standby needs a few to sync the connections of a new holder.
_WAIT_SECONDS = 20.0
_PAUSE = 0.5


class MoveTargets:
    """Evaluates the candidate targets of one command, and caches each node's verdict for all groups.

    The methods raise ProcessError and OSError.
    """

    def __init__(self, engine: Engine, mover: Mover, config: Config, at_shutdown: bool = False) -> None:
        self._engine, self._mover, self._config = engine, mover, config
        self._deadline = Deadline(mover.clock, _WAIT_SECONDS)
        self._seconds = SHORT_VERDICT_TIMEOUT if at_shutdown else VERDICT_TIMEOUT
        self._queried: Set[str] = set()
        self._health: Dict[str, HealthMessage] = {}
        self._verdicts: Dict[str, Sequence[VerdictReason]] = {}

    def steering(self, group: str, wanted: str) -> Steering:
        """Return the Steering that moves a group to `wanted`, or to any able node if it is empty. Raises MoveError."""
        engine, mover, config = self._engine, self._mover, self._config
        others = sorted(peers(config).values())
        try:
            steering = engine.steering(mover, config, group, wanted)
        except MoveError:
            # The engine sees only the symptom, such as a standby. Prefer the node's own report of cause and remedy.
            found = self.objections(group, config.node, [wanted] if wanted else others) if engine.chooses_target else {}
            if found and all(found.values()):
                raise MoveError(_refusal(found)) from None
            raise
        nodes = [wanted] if wanted else [node for node in (*others, config.node) if node != steering.source]
        if steering.source == wanted or not nodes:
            return steering
        try:
            eligible = self.eligible(group, steering.source, nodes)
        except MoveError as error:
            raise MoveError(f"{error}. To insist: cloudvip move {group} --force") from None
        if wanted or not engine.chooses_target or steering.target in eligible:
            return steering
        return steering_to(engine, mover, config, group, eligible)

    def eligible(self, group: str, source: str, nodes: Sequence[str]) -> List[str]:
        """Return the nodes that can take the group from `source`, waiting a while for temporary objections to clear.

        Raises MoveError if no node can, or if a run has not finished regrouping the VIPs.
        """
        for name, left in self._config.former_groups.items():
            claim = self._mover.state.claim(name)
            # The run may have claimed such a VIP for its new group too, and then a release would leave it on this node.
            if claim and any(vip.address in left for vip in claim.vips):
                raise MoveError(f"a run has not finished moving VIPs out of group {name}: run site.yml")
        while True:
            found = self.objections(group, source, nodes)
            eligible = [node for node in nodes if not found[node]]
            if eligible:
                return sorted(eligible, key=lambda node: node not in self._health)
            is_temporary = any(all(reason.temporary for reason in reasons) for reasons in found.values())
            if not is_temporary or self._deadline.remaining() <= 0:
                raise MoveError(_refusal(found) or "the cluster has no other node")
            self._mover.clock.sleep(_PAUSE)
            self._queried.clear()

    def objections(self, group: str, source: str, nodes: Sequence[str]) -> Dict[str, List[VerdictReason]]:
        """Return, by node, the reasons why it cannot take the group from `source`; an empty list if it can."""
        if not self._queried.issuperset(nodes):
            self._query(nodes)
        health, verdicts = self._health, self._verdicts
        found = {
            node: objections(self._config, group, health.get(source), health.get(node), verdicts.get(node))
            for node in nodes
        }
        # A node that has not replied either runs an older version or is down. If it is down, an engine that cannot be
        # given a target would elect an unfit node instead, so treat the silence as an objection.
        is_electable = (found[node] and group not in health[node].ineligible for node in nodes if node in health)
        if not self._engine.chooses_target and any(is_electable):
            found.update((node, [SILENT]) for node in nodes if node not in health and node not in verdicts)
        return found

    def _query(self, nodes: Sequence[str]) -> None:
        mover, config = self._mover, self._config
        self._health = self._peer_health()
        others = [node for node in nodes if node != config.node]
        self._verdicts = inquire(self._engine, mover, config, others, self._health, self._seconds)
        # With a slow cloud, a peer can take a minute to reach its verdict, and its health may change meanwhile. A peer
        # that misses this second query keeps its earlier health, so a lost packet cannot clear an objection.
        self._health.update(self._peer_health())
        sync = connections(mover, config)
        self._health[config.node] = health_of(mover, config)._replace(connections=sync["problem"] if sync else "")
        self._queried = set(nodes)

    def _peer_health(self) -> Dict[str, HealthMessage]:
        with contextlib.closing(self._engine.exchange(self._mover, self._config)) as exchange:
            return exchange.query()


def _refusal(found: Dict[str, List[VerdictReason]]) -> str:
    return ". ".join(f"{node} would not take over: {'; '.join(map(str, reasons))}" for node, reasons in found.items())

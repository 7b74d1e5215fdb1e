# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the target of a planned move, by the fitness that each node publishes after a fresh run of doctor."""

import contextlib
from typing import Dict, List, Sequence, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.comparison import loses_service
from cloudvip.base.config import Config
from cloudvip.base.fitness import UNFIT, Fitness
from cloudvip.base.generation import generation_of
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.move import steering_to
from cloudvip.engines.peers import peers
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.policy.decision import accepts
from cloudvip.policy.examiner import ANSWER_TIMEOUT, new_token
from cloudvip.policy.firewall_watch import try_firewall
from cloudvip.policy.fitness import fitness_of, probe

# Seconds to wait for a temporary objection to clear. A standby needs a few to sync the connections of a new holder.
_WAIT_SECONDS = 20.0
# Seconds between polls for the nodes' answers.
_PAUSE = 0.2
# Seconds until a node that publishes nothing counts as down.
_SILENCE = 8.0
_SILENT = Fitness((UNFIT,), "it does not answer (start it; if it is up, run cloudvip doctor there)", temporary=False)
_SLOW = Fitness((UNFIT,), "its self-test has not ended yet (see cloudvip doctor there)", temporary=False)


class MoveTargets:
    """Evaluates the candidate targets of one command, and caches each node's fitness for all groups.

    The methods raise ProcessError and OSError.
    """

    def __init__(self, engine: Engine, mover: Mover, config: Config, at_shutdown: bool = False) -> None:
        self._engine = engine
        self._mover = mover
        self._config = config
        self._deadline = Deadline(mover.clock, _WAIT_SECONDS)
        self._seconds = _WAIT_SECONDS if at_shutdown else ANSWER_TIMEOUT
        self._queried: Set[str] = set()
        self._slow: Set[str] = set()
        self._health: Dict[str, HealthMessage] = {}

    def steering(self, group: str, wanted: str) -> Steering:
        """Return the Steering that moves a group to `wanted`, or to any able node if it is empty. Raises MoveError."""
        engine = self._engine
        mover = self._mover
        config = self._config
        others = sorted(peers(config).values())
        try:
            steering = engine.steering(mover, config, group, wanted)
        except MoveError:
            # The engine sees only the symptom, such as a standby. Prefer the node's own report of cause and remedy.
            nodes = [wanted] if wanted else others
            found = self._rejected(group, config.node, nodes) if engine.chooses_target else {}
            if found and len(found) == len(nodes):
                raise MoveError(_refusal(found)) from None
            raise
        nodes = [wanted] if wanted else [node for node in (*others, config.node) if node != steering.source]
        if steering.source == wanted or not nodes:
            return steering
        try:
            eligible = self.eligible(group, steering.source, nodes, may_retry=True)
        except MoveError as error:
            raise MoveError(f"{error}. To insist: cloudvip move {group} --force") from None
        if wanted or not engine.chooses_target or steering.target in eligible:
            return steering
        return steering_to(engine, mover, config, group, eligible)

    def eligible(self, group: str, source: str, nodes: Sequence[str], may_retry: bool = False) -> List[str]:
        """Return the nodes that can take the group from `source`, waiting a while for temporary objections to clear.

        may_retry: if no other node is left, accept those on which an essential service has failed.
        Raises MoveError if no node can, or if a run has not finished regrouping the VIPs.
        """
        for name, left in self._config.former_groups.items():
            claim = self._mover.state.claim(name)
            # The run may have claimed such a VIP for its new group too, and then a release would leave it on this node.
            if claim and any(vip.address in left for vip in claim.vips):
                raise MoveError(f"a run has not finished moving VIPs out of group {name}: run site.yml")
        while True:
            found = self._rejected(group, source, nodes)
            fitness = self._fitness(group)
            able = [node for node in nodes if node not in found]
            failing = [node for node in able if loses_service(fitness[node], fitness.get(source, Fitness()))]
            if len(failing) < len(able) or (able and may_retry):
                return [node for node in able if node not in failing] or able
            found.update((node, fitness[node]._replace(temporary=False)) for node in failing)
            if not any(each.temporary for each in found.values()) or self._deadline.remaining() <= 0:
                raise MoveError(_refusal(found) or "the cluster has no other node")
            self._queried.clear()

    def _rejected(self, group: str, source: str, nodes: Sequence[str]) -> Dict[str, Fitness]:
        """Return the fitness of those `nodes` that cannot take the group from `source`."""
        if not self._queried.issuperset(nodes):
            self._query(nodes)
        # Only doctor tries the flows of single networks, and one that the source closes too is no objection.
        if source not in self._queried and any(each.closed_flows for each in self._fitness(group).values()):
            self._query([*nodes, source])
        fitness = self._fitness(group)
        found = {node: _SLOW if node in self._slow else fitness.get(node, _SILENT) for node in nodes}
        return {node: each for node, each in found.items() if not accepts(each, fitness.get(source, Fitness()))}

    def _fitness(self, group: str) -> Dict[str, Fitness]:
        return {node: each.fitness_for(group, generation_of(self._config)) for node, each in self._health.items()}

    def _query(self, nodes: Sequence[str]) -> None:
        """Have `nodes` run doctor, and wait until each has published the result or counts as down."""
        mover = self._mover
        config = self._config
        token = new_token()
        began = self._mover.clock.monotonic()
        self._queried = set(nodes)
        awaited = others = self._queried - {config.node}
        with contextlib.closing(self._engine.exchange(mover, config)) as exchange:
            while True:
                exchange.request(token, awaited)
                self._health = exchange.listen(_PAUSE)
                waited = mover.clock.monotonic() - began
                busy = {node for node, h in self._health.items() if h.answered is not None and token not in h.answered}
                self._slow = busy & others
                awaited = self._slow.union(others.difference(self._health) if waited < _SILENCE else ())
                if not awaited or waited >= self._seconds:
                    break
            exchange.request(token, ())
        is_queried = config.node in self._queried
        tried = try_firewall(mover, config, afresh=is_queried, with_networks=is_queried)
        own = fitness_of(mover, config, self._engine, probe(mover, config).plus(tried))
        self._health[config.node] = HealthMessage("", own, generation=generation_of(config))


def _refusal(found: Dict[str, Fitness]) -> str:
    return ". ".join(f"{node} would not take over: {fitness.reason}" for node, fitness in found.items())

# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate a history from a seed: a random sequence of faults and admin actions to run on a two-node cluster.

A history consists of episodes, each of which ends by repairing all faults. Each episode picks a few related actions
(its theme) more often than the others. With equal probabilities, an action would hardly ever repeat often enough to
reach a retry limit, and a sequence such as this would hardly ever occur: power off a node, add a VIP, boot that node
with its old configuration, make its peer fail.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple, get_args

from lab.app import Behaviour
from lab.campaign.model import LOST_LINKS, MENDS, Action, Defect, EngineName, Model, Phase, Step
from lab.campaign.rounds import cloud_fault
from lab.control import Direction

Episode = dict[int, Step]
"""A series of faults and admin actions that ends by repairing all faults. The keys are the steps' sequence numbers."""


class _Theme(NamedTuple):
    steps: int
    weights: Mapping[Action, float]


_THEMES = (
    _Theme(18, {"stop proxy": 12, "start proxy": 60}),
    _Theme(14, {"break service": 6, "mend service": 30, "crash service": 2, "stop proxy": 1, "poll status": 2}),
    _Theme(8, {"maintenance on": 30, "stop engine": 60, "kill": 3, "maintenance off --force": 60}),
    _Theme(8, {"kill": 4, "add VIP": 200, "change router ID": 200, "revive": 30, "stop proxy": 2, "start proxy": 30}),
    _Theme(8, {"move": 3, "kill move": 10, "kill move --stand-aside": 10, "kill": 2, "stop proxy": 2}),
    _Theme(18, {"kill": 1, "stop": 1, "freeze": 1, "hang": 1, "linkdown": 1, "partition": 4, "break cloud": 4}),
    _Theme(10, {**dict.fromkeys(MENDS, 8), "stop proxy": 5, "start proxy": 4, "verdict": 2, "reset damping": 1}),
)
# Default weights for the random choice of the next action; each entry of _THEMES overrides some. Repairs are likely, so
# that most of the time some node can serve the VIPs. Playbook runs are rare, because they are slow.
_RARE = 0.1
_USUAL: Mapping[Action, float] = {
    "revive": 12, "reconnect": 6, "mend cloud": 6, "start proxy": 12, "mend service": 12, "maintenance off": 4,
    "maintenance off --force": 12, "poll status": 0.5, "add VIP": 0, "change router ID": 0,
    **dict.fromkeys(MENDS.values(), 12),
}  # fmt: skip
_FAILURES: tuple[Action, ...] = (
    "kill", "stop", "freeze", "hang", "linkdown", "stop proxy", "break service", "crash service",
)  # fmt: skip
_BEHAVIOURS: tuple[Behaviour, ...] = ("failing-start", "crash-loop", "never-ready", "hang")
# The probability that a fault in a healthy cluster is injected while the clustered service is starting or stopping.
_DURING = 0.35
# An episode that precedes every other. The power cut after a good verdict is the strongest check that a campaign has.
_HEALTHY = [Step("reset damping"), Step("verdict")]


def history(seed: int, numbers: range, engine: EngineName, *, cloud: bool) -> Iterator[Episode]:
    """Generate the random test steps with these `numbers`, grouped into episodes: series of faults ending in a repair.

    The first episode starts at its beginning, even if that precedes `numbers`. The last one may be shortened, but still
    ends in a repair.
    """
    chance = random.Random(seed)
    start = 1
    while True:
        for walk in _cycle(chance, engine, cloud):
            steps = [*walk[: numbers[-1] - start], Step("repair")]
            if start + len(steps) > numbers[0]:
                yield dict(enumerate(steps, start))
            start += len(steps)
            if start > numbers[-1]:
                return


def _cycle(chance: random.Random, engine: EngineName, cloud: bool) -> Iterator[list[Step]]:
    """Yield the steps of one episode for each theme, and of the fixed episodes between them."""
    for index, theme in enumerate(chance.sample(_THEMES, len(_THEMES))):
        yield _HEALTHY
        if index == 1:
            # Early enough for a short campaign to try each defect. Only a cloud can refuse a claim.
            defects = (each for each in get_args(Defect) if cloud or each != "an old failed claim")
            yield [Step("fail over", defect=defect) for defect in defects]
            yield [Step(action) for action in LOST_LINKS]
        yield list(_walk(chance, theme, Model(engine), cloud))


def _walk(chance: random.Random, theme: _Theme, model: Model, cloud: bool) -> Iterator[Step]:
    # Guess which node holds the VIPs, so that most faults hit it. The real holder depends on timing, and the generated
    # steps must depend on the seed alone.
    holder = 0
    usual = {**_USUAL, **theme.weights}
    if "verdict" in theme.weights:
        # Check the verdict with each standby fault that clients do not notice. These steps are fixed, because random
        # ones would often miss a case.
        for fault in (action for action in _possible(model, 1, cloud) if action in MENDS):
            yield from (Step(fault, 1), Step("verdict"), Step(MENDS[fault], 1), Step("verdict"))
    for _ in range(theme.steps):
        choices = [(action, node) for node in (0, 1) for action in _possible(model, node, cloud)]
        weights = [usual.get(action, _RARE) * _aim(model, action, node, holder) for action, node in choices]
        ((action, node),) = chance.choices(choices, weights)
        is_during = action in _FAILURES and model == Model(model.engine) and chance.random() < _DURING
        step = Step(
            action,
            node,
            seconds=round(chance.uniform(0.2, 8), 1),
            direction=chance.choice(get_args(Direction)) if action == "partition" else "both",
            fault=cloud_fault(chance) if action == "break cloud" else {},
            behaviour=chance.choice(_BEHAVIOURS),
            during=chance.choice(get_args(Phase)) if is_during else None,
        )
        model.apply(step)
        servers = model.servers()
        if 1 - holder in servers and (holder not in servers or is_during or action in ("move", "kill move")):
            holder = 1 - holder
        yield step


def _aim(model: Model, action: Action, node: int, holder: int) -> float:
    """Return a factor for an action's probability, so that most faults hit an active node with a healthy peer."""
    if action not in _FAILURES:
        return 0.2 if action in MENDS and node == holder else 1
    return 6 if node == holder and replace(model.nodes[1 - node], latent=set()).works else 0.7


def _possible(model: Model, index: int, cloud: bool) -> list[Action]:
    """Return the faults, repairs and admin actions that can be applied to a node in the cluster's current state.

    Maintenance commands and playbook runs are only included if they are certain to succeed.
    """
    node = model.nodes[index]
    peer = model.nodes[1 - index]
    if node.fault:
        return ["revive"]
    is_calm = not (model.partitioned or model.cloud_fault)
    is_whole = model.connected and len(model.servers()) == len(model.nodes)
    may_change = is_calm and node.could_serve and peer.is_off and not (peer.maintenance or model.has_stale_node)
    may_return = is_calm and node.maintenance and node.works
    has_broken_service = any(each.service_broken or "break files" in each.latent for each in model.nodes)
    conditions: dict[Action, object] = {
        **dict.fromkeys(_FAILURES, True),
        "stop proxy": not node.proxy_stopped,
        "start proxy": node.proxy_stopped,
        "break service": not node.service_broken,
        "mend service": node.service_broken,
        "break files": not node.latent,
        "deny claims": cloud and not node.latent,
        "cut uplink": not cloud and not node.latent,
        **{mend: fault in node.latent for fault, mend in MENDS.items()},
        "reset damping": not peer.fault,
        "verdict": not peer.fault,
        "poll status": not node.polling,
        # Only partition a cluster whose nodes are both up to date and have a working service. Otherwise the bad node
        # could win the VIPs, and the healthy one would not take them back until the partition ends.
        "partition": model.connected and not (model.has_stale_node or has_broken_service),
        "reconnect": model.partitioned,
        "break cloud": cloud and not model.cloud_fault,
        "mend cloud": model.cloud_fault,
        "maintenance on": is_calm and is_whole,
        "stop engine": node.maintenance and not node.engine_stopped,
        "maintenance off": may_return and not peer.fault,
        "maintenance off --force": may_return and peer.is_off,
        "add VIP": may_change,
        "change router ID": may_change and model.engine == "keepalived",
        "move": model.connected,
        "kill move": is_whole,
        "kill move --stand-aside": is_whole and model.engine == "keepalived",
    }
    return [action for action, holds in conditions.items() if holds]

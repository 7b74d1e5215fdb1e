# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the peers for their own verdicts before a planned move. responder.py is the other side.

`objections` is the counterpart of the controller's function of that name: it adds to a node's verdict only what that
node cannot know alone.
"""

import contextlib
import os
from typing import Dict, Iterator, List, Mapping, Optional, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import Health
from cloudvip.engines.reply import Reason
from cloudvip.report.responder import EXAMINATION
from cloudvip.report.verdict import NOT_FORWARDING, UNSERVED

_RESPONDERS = "responders"
# Seconds: between two polls, until a silent node counts as down, and until a node that is up must have a verdict.
_PAUSE, _SILENCE, _LONGEST = 0.2, 8.0, EXAMINATION + 5.0
_DOCTOR = "see cloudvip doctor there"
SILENT = Reason("it does not answer", "start it; if it is up, run cloudvip doctor there")


def note_responders(mover: Mover, told: Mapping[str, Health]) -> Set[str]:
    """Remember and return the peers whose version sends verdicts. It is the first version that has generations.

    The silence of any other peer means nothing, because older versions run the health service only on routers.
    """
    before = set((mover.state.read(_RESPONDERS) or {}).get("nodes", ()))
    known = before.difference(told).union(node for node, health in told.items() if health.generation.number)
    if known != before:
        with contextlib.suppress(OSError):
            mover.state.write(_RESPONDERS, {"nodes": sorted(known)})
    return known


def inquire(
    engine: Engine, mover: Mover, config: Config, nodes: Sequence[str], told: Mapping[str, Health]
) -> Dict[str, Sequence[Reason]]:
    """Have these peers examine themselves, and return their verdicts. Raises ProcessError and OSError.

    told: the peers' health. A peer that may run an older version, and has not replied, is missing in the result.
    """
    known = note_responders(mover, told)
    awaited = {node for node in nodes if node in known or node not in told}
    token, began = os.urandom(8).hex(), mover.clock.monotonic()
    verdicts: Dict[str, Sequence[Reason]] = dict.fromkeys(known.intersection(nodes), (SILENT,))
    working: Set[str] = set()
    with contextlib.closing(engine.exchange(mover, config).verdict_channel()) as channel:
        while awaited:
            for node, reply in channel.ask(token, sorted(awaited)).items():
                if token in reply.answered:
                    verdicts[node] = reply.reasons
                    awaited.discard(node)
                elif token in reply.pending:
                    working.add(node)
            waited = mover.clock.monotonic() - began
            awaited = {node for node in awaited if waited < (_LONGEST if node in working else _SILENCE)}
            mover.clock.sleep(_PAUSE if awaited else 0.0)
    return verdicts


def objections(
    config: Config, group: str, source: Optional[Health], target: Optional[Health], verdict: Optional[Sequence[Reason]]
) -> List[Reason]:
    """Why a group must not move from one node to another, by their health and the target's verdict, if known."""
    if verdict is None:
        verdict = list(_of_older_version(source, target)) if target else []
    # A move loses nothing by a defect that the holder has too.
    is_shared = source and target and set() < target.lacks(group) <= source.lacks(group)
    found = [r for r in verdict if r.concerns(group) and not (is_shared and r.kind in (UNSERVED, NOT_FORWARDING))]
    if target and target.connections and group in config.routed:
        found.append(Reason(f"it would lose the connections: {target.connections}", _DOCTOR, temporary=True))
    return found


def _of_older_version(source: Optional[Health], target: Health) -> Iterator[Reason]:
    """Derive the verdict of a node that sends none, and that does not notice when it has missed a change."""
    if source and target.generation.lacks(source.generation):
        yield Reason("out of date: it has missed a change that the holder has got", "run site.yml")
    if target.unserved:
        yield Reason(target.why, _DOCTOR, True, UNSERVED, tuple(target.unserved))
    if target.ineligible:
        yield Reason("the engine would not elect it", _DOCTOR, True, groups=tuple(target.ineligible))


def fit_first(
    engine: Engine, mover: Mover, config: Config, group: str, own: Health, targets: Mapping[str, Health]
) -> List[str]:
    """Sort the targets of a holder that gives way. An unfit one comes last, because it is still better than none."""
    verdicts = inquire(engine, mover, config, list(targets), targets) if len(targets) > 1 else {}
    return sorted(targets, key=lambda node: bool(objections(config, group, own, targets[node], verdicts.get(node))))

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
# Seconds: between two polls, and until a silent node counts as down.
_PAUSE, _SILENCE = 0.2, 8.0
# Seconds to wait for a node that is examining itself; less if the holder is sick or is shutting down.
PATIENT, HURRIED = EXAMINATION + 5.0, 20.0
_DOCTOR = "see cloudvip doctor there"
SILENT = Reason("it does not answer", "start it; if it is up, run cloudvip doctor there")
_SLOW = Reason("it has not finished examining itself", _DOCTOR)


def note_responders(mover: Mover, told: Mapping[str, Health]) -> Set[str]:
    """Remember and return the peers whose version sends verdicts. It is the first version that has generations.

    The silence of any other peer means nothing, because older versions run the health service only on routers.
    """
    before = set(mover.durable.read(_RESPONDERS) or ())
    known = before.difference(told).union(node for node, health in told.items() if health.generation.number)
    if known != before:
        with contextlib.suppress(OSError):
            mover.durable.write(_RESPONDERS, dict.fromkeys(sorted(known), True))
    return known


def inquire(
    engine: Engine, mover: Mover, config: Config, nodes: Sequence[str], told: Mapping[str, Health], seconds: float
) -> Dict[str, Sequence[Reason]]:
    """Have these peers examine themselves, and return their verdicts. Raises ProcessError and OSError.

    told: the peers' health. A peer that may run an older version, and has not replied, is missing in the result.
    """
    known = note_responders(mover, told)
    asked = [node for node in nodes if node in known or node not in told]
    token, began = os.urandom(8).hex(), mover.clock.monotonic()
    verdicts: Dict[str, Sequence[Reason]] = dict.fromkeys(known.intersection(nodes), (SILENT,))
    limits = dict.fromkeys(asked, _SILENCE)
    with contextlib.closing(engine.exchange(mover, config).verdict_channel()) as channel:
        while any(mover.clock.monotonic() < began + limit for limit in limits.values()):
            # A node that has replied is asked too, so that it stays the last choice if it is unfit.
            for node, reply in channel.ask(token, asked).items():
                if node in limits and token in reply.answered:
                    verdicts[node] = reply.reasons
                    del limits[node]
                elif node in limits and token in reply.pending:
                    verdicts[node], limits[node] = (_SLOW,), seconds
            mover.clock.sleep(_PAUSE if limits else 0.0)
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
    verdicts = inquire(engine, mover, config, list(targets), targets, HURRIED) if len(targets) > 1 else {}
    return sorted(targets, key=lambda node: bool(objections(config, group, own, targets[node], verdicts.get(node))))

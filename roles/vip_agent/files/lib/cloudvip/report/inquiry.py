# SPDX-License-Identifier: GPL-3.0-or-later
"""Request the peers' takeover verdicts before a planned move. responder.py answers these requests.

`objections` mirrors the controller's function of the same name: it adds to a node's own verdict only the checks that
need data from another node.
"""

import contextlib
import os
from typing import Dict, Iterator, List, Mapping, Optional, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.reply import VerdictReason
from cloudvip.report.responder import EXAMINATION_TIMEOUT
from cloudvip.report.verdict import NOT_FORWARDING, UNSERVED

_RESPONDERS = "responders"
# Seconds between two polls for replies, and until a node that does not reply counts as down.
_PAUSE, _SILENCE = 0.2, 8.0
# Seconds to wait for a peer's self-examination: normally, and when the holder is unhealthy or shutting down.
VERDICT_TIMEOUT, SHORT_VERDICT_TIMEOUT = EXAMINATION_TIMEOUT + 5.0, 20.0
_DOCTOR = "see cloudvip doctor there"
SILENT = VerdictReason("it does not answer", "start it; if it is up, run cloudvip doctor there")
_SLOW = VerdictReason("it has not finished examining itself", _DOCTOR)


def store_responders(mover: Mover, peer_health: Mapping[str, HealthMessage]) -> Set[str]:
    """Store and return the peers known to answer verdict requests, as every version with a generation number does.

    If any other peer does not reply, it may still be up: older versions run the health service only on routers.
    """
    before = set(mover.durable.read(_RESPONDERS) or ())
    known = before.difference(peer_health).union(
        node for node, health in peer_health.items() if health.generation.number
    )
    if known != before:
        with contextlib.suppress(OSError):
            mover.durable.write(_RESPONDERS, dict.fromkeys(sorted(known), True))
    return known


def inquire(
    engine: Engine,
    mover: Mover,
    config: Config,
    nodes: Sequence[str],
    peer_health: Mapping[str, HealthMessage],
    seconds: float,
) -> Dict[str, Sequence[VerdictReason]]:
    """Request a fresh takeover verdict from each of `nodes`, and return each node's reasons against a takeover.

    peer_health: the health that the peers have published. A peer that has not replied and may run an older version is
    left out of the result. Raises ProcessError and OSError.
    """
    known = store_responders(mover, peer_health)
    queried = [node for node in nodes if node in known or node not in peer_health]
    token, began = os.urandom(8).hex(), mover.clock.monotonic()
    verdicts: Dict[str, Sequence[VerdictReason]] = dict.fromkeys(known.intersection(nodes), (SILENT,))
    limits = dict.fromkeys(queried, _SILENCE)
    with contextlib.closing(engine.exchange(mover, config).verdict_channel()) as channel:
        while any(mover.clock.monotonic() < began + limit for limit in limits.values()):
            # Keep sending the request to nodes that have replied: an unfit node stays marked as the engine's last
            # choice only while requests arrive.
            for node, reply in channel.request(token, queried).items():
                if node in limits and token in reply.answered:
                    verdicts[node] = reply.reasons
                    del limits[node]
                elif node in limits and token in reply.pending:
                    verdicts[node], limits[node] = (_SLOW,), seconds
            mover.clock.sleep(_PAUSE if limits else 0.0)
    return verdicts


def objections(
    config: Config,
    group: str,
    source: Optional[HealthMessage],
    target: Optional[HealthMessage],
    verdict: Optional[Sequence[VerdictReason]],
) -> List[VerdictReason]:
    """Return the reasons not to move a group from `source` to `target`. verdict: the target's own, if it sent one."""
    if verdict is None:
        verdict = list(_of_older_version(source, target)) if target else []
    # Ignore the target's defects if the holder has them too: the move makes nothing worse.
    is_shared = source and target and set() < target.unserved_vips(group) <= source.unserved_vips(group)
    found = [r for r in verdict if r.concerns(group) and not (is_shared and r.kind in (UNSERVED, NOT_FORWARDING))]
    if target and target.connections and group in config.routed:
        found.append(VerdictReason(f"it would lose the connections: {target.connections}", _DOCTOR, temporary=True))
    return found


def _of_older_version(source: Optional[HealthMessage], target: HealthMessage) -> Iterator[VerdictReason]:
    """Derive a verdict from the health of an older agent, which sends no verdicts and cannot detect a missed change."""
    if source and target.generation.has_missed(source.generation):
        yield VerdictReason("out of date: it has missed a change that the holder has got", "run site.yml")
    if target.unserved:
        yield VerdictReason(target.why, _DOCTOR, True, UNSERVED, tuple(target.unserved))
    if target.ineligible:
        yield VerdictReason("the engine would not elect it", _DOCTOR, True, groups=tuple(target.ineligible))


def ready_first(
    engine: Engine, mover: Mover, config: Config, group: str, own: HealthMessage, targets: Mapping[str, HealthMessage]
) -> List[str]:
    """Sort the targets for giving way, those without objections first. The others remain as a fallback."""
    verdicts = inquire(engine, mover, config, list(targets), targets, SHORT_VERDICT_TIMEOUT) if len(targets) > 1 else {}
    return sorted(targets, key=lambda node: bool(objections(config, group, own, targets[node], verdicts.get(node))))

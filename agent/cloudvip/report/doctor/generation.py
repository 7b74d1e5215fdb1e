# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether this node has missed a configuration change, from the peer data that the health service stores."""

from typing import Iterator, NamedTuple, Optional

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, Level
from cloudvip.base.generation import Generation, decode_generation, generation_of
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.node import ExaminedNode

OUT_OF_DATE = "out of date"
# Name of the persistent state file with the newest configuration generation seen on a peer. The playbook reads it too.
PEER_GENERATION = "generation"


class PeerGeneration(NamedTuple):
    generation: Generation
    node: str


def newest_peer_generation(mover: Mover) -> Optional[PeerGeneration]:
    """Return the stored newest generation of a peer, or None if the file is missing or damaged."""
    stored = mover.state.read(PEER_GENERATION) or mover.durable.read(PEER_GENERATION) or {}
    try:
        return PeerGeneration(decode_generation(stored), str(stored["node"]))
    except (KeyError, TypeError, ValueError, OverflowError):
        return None


def missed_change(mover: Mover, config: Config) -> str:
    """Describe the configuration change that this node missed, or return "" if none is known. Raises ConfigError."""
    own = generation_of(config)
    peer = newest_peer_generation(mover)
    if peer is None or not own.has_missed(peer.generation):
        return ""
    if own.number == peer.generation.number:
        return (
            f"this node and {peer.node} were changed separately, so their configurations differ (both are number "
            f"{own.number})"
        )
    numbers = f"configuration number {peer.generation.number}, here {own.number}"
    return f"this node has missed a change that {peer.node} has got ({numbers})"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report a missed configuration change. The failure is not temporary: only a playbook run clears it."""
    missed = missed_change(node.mover, node.config)
    if missed:
        yield Finding(Level.FAILURE, "configuration", f"{OUT_OF_DATE}: {missed}", "run site.yml", kind=OUT_OF_DATE)

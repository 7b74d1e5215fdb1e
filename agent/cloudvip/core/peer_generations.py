# SPDX-License-Identifier: GPL-3.0-or-later
"""The generation that each peer has last reported. A peer that was off during a run keeps it until the next run."""

from typing import Mapping, Set

from cloudvip.base.config import Config
from cloudvip.base.generation import Generation, decode_generation, generation_of
from cloudvip.core.node import LocalNode

_FILE = "peer-generations"


def remember_generations(node: LocalNode, reported: Mapping[str, Generation]) -> None:
    """Store the generations of the peers that answer, and keep those of the others. Raises OSError."""
    before = node.state.read(_FILE) or node.durable.read(_FILE) or {}
    after = {**before, **{name: generation._asdict() for name, generation in reported.items()}}
    if after != before:
        node.remember(_FILE, after)


def outdated_peers(node: LocalNode, config: Config) -> Set[str]:
    """Return the peers that had missed a change of this node's when they last answered. Raises ConfigError."""
    own = generation_of(config)
    stored = node.state.read(_FILE) or node.durable.read(_FILE) or {}
    try:
        return {name for name, fields in stored.items() if decode_generation(fields).is_older_than(own)}
    except (KeyError, TypeError, ValueError, OverflowError):
        return set()

# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether this node has missed a change of the configuration, by what the health service has heard from its peers."""

from typing import Iterator, NamedTuple, Optional

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, Level
from cloudvip.base.generation import Generation, decode_generation, generation_of
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.node import Node

OUT_OF_DATE = "out of date"
# The durable file with the newest generation that a peer has had. The playbook reads it too. While the disk
# is full, a runtime file of the same name stands in for it.
HEARD = "generation"


class Heard(NamedTuple):
    """A generation, and the peer that has had it."""

    generation: Generation
    node: str


def newest_heard(mover: Mover) -> Optional[Heard]:
    """What the file says; None without a usable one."""
    stored = mover.state.read(HEARD) or mover.durable.read(HEARD) or {}
    try:
        return Heard(decode_generation(stored), str(stored["node"]))
    except (KeyError, TypeError, ValueError, OverflowError):
        return None


def missed_change(mover: Mover, config: Config) -> str:
    """Which change this node has missed, in words; empty if it knows of none. Raises ConfigError."""
    own, heard = generation_of(config), newest_heard(mover)
    if heard is None or not own.lacks(heard.generation):
        return ""
    if own.number == heard.generation.number:
        return f"this node and {heard.node} were changed separately, each to its own generation {own.number}"
    numbers = f"generation {heard.generation.number}, here {own.number}"
    return f"this node has missed a change that {heard.node} has got ({numbers})"


def examine(node: Node) -> Iterator[Finding]:
    """The failure ends as soon as the playbook has written the configuration, so a run never waits for it."""
    missed = missed_change(node.mover, node.config)
    if missed:
        yield Finding(Level.FAILURE, "configuration", f"{OUT_OF_DATE}: {missed}", "run site.yml", kind=OUT_OF_DATE)

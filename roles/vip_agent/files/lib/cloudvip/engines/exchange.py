# SPDX-License-Identifier: GPL-3.0-or-later
"""What the nodes tell each other of their health. Each engine carries it on the way that is open for it anyway."""

import json
from typing import Any, Collection, Dict, List, NamedTuple, Optional, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.base.generation import Generation, decode_generation
from cloudvip.core.budget import VoluntaryMove, parse_moves
from cloudvip.core.mover import Mover
from cloudvip.engines.reply import VerdictChannel


class Health(NamedTuple):
    """One node's message to its peers. Earlier versions do not send the fields after `ineligible`.

    revision: equal on nodes that have the same VIPs, routing and program. unserved: by group, one VIP of each interface
    that the node cannot serve. why: the first reason. connections: why it lacks the holder's; empty if it has them.
    ineligible: the groups for which the engine would not choose it, where only the node itself knows that.
    unknown: a probe gave no answer, so `unserved` may be incomplete. in_run: a playbook is at work on the node.
    moves: its copy of the budget of voluntary moves. generation: of its configuration. groups: the addresses of each
    group in that configuration; None if left out. held: the groups that it has claimed.
    flapping: the groups that have often failed on it lately.
    """

    revision: str
    unserved: Dict[str, List[str]]
    why: str
    connections: str
    ineligible: Sequence[str] = ()
    unknown: bool = False
    in_run: bool = False
    moves: Sequence[VoluntaryMove] = ()
    generation: Generation = Generation()
    groups: Optional[Dict[str, List[str]]] = None
    held: Sequence[str] = ()
    flapping: Sequence[str] = ()

    def serves(self, group: str) -> bool:
        """Whether the node is known to be able to serve all of a group."""
        return not self.unknown and group not in self.unserved

    def is_stable(self, group: str) -> bool:
        """Whether the node could take a group over, and the group has not kept failing there."""
        return self.serves(group) and group not in (*self.ineligible, *self.flapping)

    def lacks(self, group: str) -> Set[str]:
        """What the node cannot serve of a group."""
        return set(self.unserved.get(group, ()))

    def encode(self) -> bytes:
        """For the other nodes."""
        fields = dict(self._asdict(), generation=self.generation._asdict())
        return json.dumps(fields, sort_keys=True).encode("ascii")


def decode(message: bytes) -> Optional[Health]:
    """What Health.encode() has made; None for anything else."""
    try:
        said = json.loads(message.decode("ascii"))
        # The revision of a version without generations is the fingerprint of its groups.
        generation = said.get("generation") or Generation(vips=said["revision"])._asdict()
        return Health(
            str(said["revision"]),
            _by_group(said["unserved"]),
            str(said["why"]),
            str(said["connections"]),
            tuple(said["ineligible"]),
            unknown=bool(said.get("unknown")),
            in_run=bool(said.get("in_run")),
            moves=parse_moves(said.get("moves", ())),
            generation=decode_generation(generation),
            groups=None if said.get("groups") is None else _by_group(said["groups"]),
            held=tuple(map(str, said.get("held", ()))),
            flapping=tuple(map(str, said.get("flapping", ()))),
        )
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
        return None


def _by_group(addresses: Any) -> Dict[str, List[str]]:
    return {group: list(map(str, vips)) for group, vips in addresses.items()}


class Exchange:
    """One node's part in it. By itself, it tells nobody. The methods raise ProcessError and OSError."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config

    def tell(self, health: Health, last_choice: Collection[str], seconds: float) -> None:
        """Let the others know, and return after so many seconds.

        last_choice: the groups that the engine is to give to this node only if there is no other one.
        """
        del health, last_choice
        self._mover.clock.sleep(seconds)

    def ask(self) -> Dict[str, Health]:
        """The health of the other nodes, as far as they tell it."""
        return {}

    def heard(self) -> Dict[str, Health]:
        """Like ask(), for a caller that calls tell() in a loop: it waits for no peer, and may be some seconds old."""
        return self.ask()

    def verdict_channel(self) -> VerdictChannel:
        """How the nodes ask for each other's verdict before a planned move. The caller closes it."""
        return VerdictChannel()

    def close(self) -> None:
        """Stop telling."""

# SPDX-License-Identifier: GPL-3.0-or-later
"""The health messages that the nodes exchange. Each engine sends them over its own channel, so no extra port opens."""

import json
from typing import Any, Collection, Dict, List, Mapping, NamedTuple, Optional, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.base.generation import Generation, decode_generation
from cloudvip.core.budget import VoluntaryMove, parse_moves
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, parse_pins
from cloudvip.engines.reply import VerdictChannel


class HealthMessage(NamedTuple):
    """One node's health message to its peers. Earlier versions do not send the fields after `ineligible`.

    revision: a fingerprint that is equal on nodes with the same VIPs, routing and program version.
    unserved: by group, one VIP of each interface that the node cannot serve. why: the first reason for that.
    connections: why the node lacks the holder's tracked connections; empty if it has them.
    ineligible: the groups for which the engine would not elect the node, if the peers cannot see that themselves.
    unknown: a probe gave no result, so `unserved` may be incomplete. in_run: a playbook is running on the node.
    moves: the recent voluntary moves that the node knows. generation: the version of its configuration.
    groups: the addresses of each group in that configuration; None if omitted. held: the groups that it has claimed.
    flapping: the groups that have recently failed often on the node. pins: the pins that the node knows, by group.
    ready_since: by group that waits to fail back to the node, the time since which the node has been ready. Peers use
    it only to detect an interruption, so the clocks may differ. failing_back: the groups that the node is handing back.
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
    pins: Mapping[str, Pin] = {}
    ready_since: Mapping[str, int] = {}
    failing_back: Sequence[str] = ()

    def serves(self, group: str) -> bool:
        """Return whether the node is known to be able to serve every VIP of a group."""
        return not self.unknown and group not in self.unserved

    def is_stable(self, group: str) -> bool:
        """Return whether the node could take a group over, and the group is not flapping there."""
        return self.serves(group) and group not in (*self.ineligible, *self.flapping)

    def unserved_vips(self, group: str) -> Set[str]:
        """Return the group's VIPs that the node cannot serve, one for each affected interface."""
        return set(self.unserved.get(group, ()))

    def encode(self) -> bytes:
        """Serialize the message as JSON for the peers."""
        fields = dict(self._asdict(), generation=self.generation._asdict())
        return json.dumps(fields, sort_keys=True).encode("ascii")


def decode(message: bytes) -> Optional[HealthMessage]:
    """Parse a peer's health message, as written by HealthMessage.encode(); None if it is malformed."""
    try:
        fields = json.loads(message.decode("ascii"))
        # Earlier versions send no generation. Their `revision` is the fingerprint of their groups, so use that.
        generation = fields.get("generation") or Generation(vips=fields["revision"])._asdict()
        return HealthMessage(
            str(fields["revision"]),
            _by_group(fields["unserved"]),
            str(fields["why"]),
            str(fields["connections"]),
            tuple(fields["ineligible"]),
            unknown=bool(fields.get("unknown")),
            in_run=bool(fields.get("in_run")),
            moves=parse_moves(fields.get("moves", ())),
            generation=decode_generation(generation),
            groups=None if fields.get("groups") is None else _by_group(fields["groups"]),
            held=tuple(map(str, fields.get("held", ()))),
            flapping=tuple(map(str, fields.get("flapping", ()))),
            pins=parse_pins(fields.get("pins", {})),
            ready_since={group: int(at) for group, at in fields.get("ready_since", {}).items()},
            failing_back=tuple(map(str, fields.get("failing_back", ()))),
        )
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
        return None


def _by_group(addresses: Any) -> Dict[str, List[str]]:
    return {group: list(map(str, vips)) for group, vips in addresses.items()}


class HealthExchange:
    """Transport for the nodes' health messages. This base class is a no-op. Methods raise ProcessError and OSError."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Publish this node's health to its peers, and return after `seconds`.

        last_choice: the groups that the engine should give to this node only if no other node is available.
        """
        del health, last_choice
        self._mover.clock.sleep(seconds)

    def query(self) -> Dict[str, HealthMessage]:
        """Query the peers, and return the health of each one that reports it, by node name."""
        return {}

    def cached(self) -> Dict[str, HealthMessage]:
        """Return the peers' health without waiting, possibly some seconds old. For callers that loop over publish()."""
        return self.query()

    def verdict_channel(self) -> VerdictChannel:
        """Return the channel for requesting the peers' verdicts before a planned move. The caller closes it."""
        return VerdictChannel()

    def close(self) -> None:
        """Stop publishing this node's health."""

# SPDX-License-Identifier: GPL-3.0-or-later
"""The health messages that the nodes exchange. Each engine sends them over its own channel, so no extra port opens."""

import contextlib
import itertools
import json
import math
import os
from types import MappingProxyType
from typing import Any, Callable, Collection, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.config import Config
from cloudvip.base.fitness import BARRED, OLDER, STALE, UNCERTAIN, Fitness, Loss
from cloudvip.base.generation import Generation, decode_generation
from cloudvip.base.model import Group
from cloudvip.base.netlink import NetlinkWatcher
from cloudvip.core.budget import VoluntaryMove, parse_moves
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, parse_pins
from cloudvip.engines.peers import peers

_FORMAT = 3
# A node that returns with an older release must read the message, to detect that it is out of date. It may need these
# fields, a fifth field in each move (0.4.0), exactly four in each fitness (0.8.0), and four in each of `more` (0.9.0).
_CONSTANT_FIELDS = {"format": _FORMAT, "unserved": {}, "why": "", "connections": "", "ineligible": ()}
_MORE = ((), (), (), 0)
# Prefix of a request's token that asks for a takeover check. Any other token asks for a run of doctor.
TAKEOVER_CHECK = "?"
# Seconds for which such a request keeps the check going. A holder that still needs it asks again every 5 s.
REQUEST_LASTS = 7.0
# State file with the monotonic time of this node's last such request.
_REQUESTED = "check-requested"
_NOT_REPORTED = Fitness((UNCERTAIN,), "it runs another version, or lacks the group (run site.yml)", temporary=False)
_TO = ".."
_NO_GROUPS: Mapping[str, Group] = MappingProxyType({})


class HealthMessage(NamedTuple):
    """One node's health message to its peers.

    revision: a fingerprint that is equal on nodes with the same VIPs, routing and program version. fitness: by group.
    answered: the tokens of the latest requests for which the node has run doctor; None if it receives no requests.
    generation: the version of its configuration. groups: the addresses of each group in it; None if omitted.
    routers: see HealthExchange.routers(). held: the groups that it has claimed. in_run: a playbook is running there.
    holders: by group, the address of the other node that holds it, which an out-of-date peer may not know.
    moves, pins: the recent voluntary moves and the pins that it knows. failing_back: the groups that it hands back.
    starting: the held groups with an incomplete claim, or an essential unit whose start is not yet proved.
    delivered_at: Delivery.date, by group. supersedes: the peers' such deliveries that came before its own.
    """

    revision: str
    fitness: Mapping[str, Fitness]
    answered: Optional[Sequence[str]] = ()
    generation: Generation = Generation()
    groups: Optional[Dict[str, List[str]]] = None
    routers: Mapping[str, int] = {}
    held: Sequence[str] = ()
    holders: Mapping[str, str] = {}
    in_run: bool = False
    moves: Sequence[VoluntaryMove] = ()
    pins: Mapping[str, Pin] = {}
    failing_back: Sequence[str] = ()
    starting: Sequence[str] = ()
    delivered_at: Mapping[str, float] = {}
    supersedes: Mapping[str, Sequence[float]] = {}

    def fitness_for(self, group: str, known: Generation) -> Fitness:
        """Return the node's fitness for a group. known: the holder's generation, which the node may not have seen."""
        fitness = self.fitness.get(group) or (_NOT_REPORTED.with_flaw(BARRED) if self.fitness else _NOT_REPORTED)
        if not self.generation.has_missed(known):
            return fitness
        reason = "" if fitness.has(STALE) else "out of date: it has missed a change (run site.yml)"
        return fitness.with_flaw(OLDER).with_flaw(STALE, reason, temporary=False)

    def encode(self, groups: Mapping[str, Group] = _NO_GROUPS) -> bytes:
        """Serialize the message as JSON. It has to fit a packet, so equal fitness stands once, with ranges of VIPs."""
        shared: Dict[Fitness, List[str]] = {}
        for name, fitness in self.fitness.items():
            shared.setdefault(fitness, []).append(name)
        fields = dict(self._asdict(), generation=self.generation._asdict(), **_CONSTANT_FIELDS)
        fields["fitness"] = [((each.flaws, each.reason, (), each.temporary), names) for each, names in shared.items()]
        fields["more"] = [_MORE] * len(shared)
        fields["details"] = [
            (_encode_losses(each, groups.get(names[0])), each.check, each.last_turn, each.has_just_left)
            for each, names in shared.items()
        ]
        fields["moves"] = [(*move, False) for move in self.moves]
        return json.dumps(fields, sort_keys=True, separators=(",", ":")).encode("ascii")


def decode(message: bytes, groups: Mapping[str, Group] = _NO_GROUPS) -> Optional[HealthMessage]:
    """Parse a peer's health message, as written by HealthMessage.encode(); None if it is malformed."""
    try:
        fields = json.loads(message.decode("ascii"))
        if fields.get("format", 1) < _FORMAT:
            from cloudvip.base import migrations

            fields = migrations.health(fields)
        return HealthMessage(
            str(fields["revision"]),
            {
                str(group): _decode_fitness(summary, details, groups.get(group))
                for (summary, names), details in zip(fields["fitness"], fields["details"])
                for group in names
            },
            answered=None if fields["answered"] is None else _texts(fields["answered"]),
            generation=decode_generation(fields["generation"]),
            groups=None if fields["groups"] is None else _by_group(fields["groups"]),
            routers=dict(fields["routers"]),
            held=_texts(fields["held"]),
            holders={group: str(address) for group, address in fields["holders"].items()},
            in_run=bool(fields["in_run"]),
            moves=parse_moves(fields["moves"]),
            pins=parse_pins(fields["pins"]),
            failing_back=_texts(fields["failing_back"]),
            starting=_texts(fields["starting"]),
            delivered_at={group: float(at) for group, at in fields["delivered_at"].items()},
            supersedes={group: tuple(map(float, each)) for group, each in fields["supersedes"].items()},
        )
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
        return None


def _decode_fitness(summary: Any, details: Any, group: Optional[Group]) -> Fitness:
    flaws, reason, _unused, temporary = summary
    by_cause, check, last_turn, has_just_left = details
    losses = frozenset(Loss(address, cause) for cause, each in by_cause.items() for address in _expanded(each, group))
    return Fitness(_texts(flaws), str(reason), losses, bool(temporary), str(check), int(last_turn), bool(has_just_left))


def _encode_losses(fitness: Fitness, group: Optional[Group]) -> Dict[str, Tuple[str, ...]]:
    causes = {loss.cause for loss in fitness.losses}
    return {cause: _ranges(fitness.addresses(cause), group) for cause in causes}


def _ranges(addresses: Set[str], group: Optional[Group]) -> Tuple[str, ...]:
    """Replace three or more of a group's addresses that follow each other as text by the first and the last."""
    labels = set(addresses)
    ordered = sorted(vip.address for vip in group.vips) if group else []
    runs = [list(run) for is_included, run in itertools.groupby(ordered, addresses.__contains__) if is_included]
    for run in runs:
        if len(run) > 2:
            labels.difference_update(run)
            labels.add(run[0] + _TO + run[-1])
    return tuple(sorted(labels))


def _expanded(labels: Any, group: Optional[Group]) -> Tuple[str, ...]:
    found = set()
    for first, is_range, last in (label.partition(_TO) for label in _texts(labels)):
        found.update(
            [vip.address for vip in group.vips if first <= vip.address <= last] if is_range and group else [first]
        )
    return tuple(sorted(found))


def _texts(values: Any) -> Tuple[str, ...]:
    return tuple(map(str, values))


def _by_group(addresses: Any) -> Dict[str, List[str]]:
    return {group: list(map(str, vips)) for group, vips in addresses.items()}


class HealthExchange:
    """Transport for the nodes' health messages. This base class is a no-op. Methods raise ProcessError and OSError.

    interrupt: this watcher's event of a link or an address makes publish() return early.
    renew: returns a message with the present state of the links, for a transport that answers requests.
    answers_on_request: answers() asks the peers, so one that is silent at first may still answer.
    """

    answers_on_request = False
    interrupt: Optional[NetlinkWatcher] = None
    renew: Optional[Callable[[HealthMessage], HealthMessage]] = None

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover = mover
        self._config = config

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Publish this node's health to its peers, and return after `seconds`.

        last_choice: the groups that the engine should give to this node only if no other node is available.
        """
        del health, last_choice
        (self.interrupt.wait_for_interfaces if self.interrupt else self._mover.clock.sleep)(seconds)

    def query(self) -> Dict[str, HealthMessage]:
        """Query the peers, and return the health of each one that reports it, by node name."""
        return {}

    def answers(self, group: str, is_urgent: bool) -> Iterator[Dict[str, Fitness]]:
        """Yield each peer's present fitness for a group, at once and then several times a second.

        is_urgent: the group serves nothing.
        """
        del group, is_urgent
        return iter(())

    def reaction_seconds(self, is_urgent: bool, requested_ago: float) -> float:
        """Return the seconds within which a working health service has reacted to answers() and to a request.

        requested_ago: the result of request_takeover_check().
        """
        del is_urgent, requested_ago
        return 0.0

    def request_takeover_check(self) -> float:
        """Ask all peers for a takeover check. Return the age of this node's last request if that lasts, or else 0."""
        state = self._mover.state
        now = self._mover.clock.monotonic()
        age = now - (state.read(_REQUESTED) or {}).get("at", -math.inf)
        self.request(TAKEOVER_CHECK + os.urandom(3).hex(), list(peers(self._config).values()))
        with contextlib.suppress(OSError):
            state.write(_REQUESTED, {"at": now})
        return age if 0 <= age < REQUEST_LASTS else 0.0

    def cached(self) -> Dict[str, HealthMessage]:
        """Return the peers' health without waiting, possibly some seconds old. For callers that loop over publish()."""
        return self.query()

    def listen(self, seconds: float) -> Dict[str, HealthMessage]:
        """Wait for `seconds`, and return the peers' latest health. For callers that poll and do not publish."""
        self._mover.clock.sleep(seconds)
        return self.query()

    def request(self, token: str, nodes: Collection[str]) -> None:
        """Ask `nodes` to run doctor, and then to list the random `token` in `answered`. Repeat this until they do."""

    def requests(self) -> Set[str]:
        """Return the tokens of the peers' requests to this node. A token may be returned again."""
        return set()

    def routers(self) -> Dict[str, int]:
        """Return the engine's virtual router ID of each group. Nodes with different IDs hold separate elections."""
        return {}

    def close(self) -> None:
        """Stop publishing this node's health."""

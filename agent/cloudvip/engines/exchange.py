# SPDX-License-Identifier: GPL-3.0-or-later
"""The health messages that the nodes exchange. Each engine sends them over its own channel, so no extra port opens."""

import contextlib
import itertools
import json
from types import MappingProxyType
from typing import Any, Callable, Collection, Dict, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.config import Config, ConfigError
from cloudvip.base.failover import SILENT
from cloudvip.base.fitness import BARRED, STALE, UNCERTAIN, Fitness
from cloudvip.base.generation import Generation, decode_generation
from cloudvip.base.model import Group
from cloudvip.base.netlink import NetlinkWatcher
from cloudvip.base.process import ProcessError
from cloudvip.core.budget import VoluntaryMove, parse_moves
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, parse_pins

# A node that returns with an older release must read the message, to detect that it is out of date. It may need these
# fields, a fifth field in each move (0.4.0), and exactly four in each fitness (0.8.0), so the others are in `more`.
_CONSTANT_FIELDS = {"format": 2, "unserved": {}, "why": "", "connections": "", "ineligible": ()}
_NOT_REPORTED = Fitness((UNCERTAIN,), "it runs another version, or lacks the group (run site.yml)", temporary=False)
_ADDRESSES = ("unserved", "failed", "without_link")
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
    delivered_at: see GroupRecord, by group. supersedes: the peers' such deliveries that came before its own.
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
        """Return the node's fitness for a group. known: the caller's generation, which the node may not have seen."""
        fitness = self.fitness.get(group) or (_NOT_REPORTED.with_flaw(BARRED) if self.fitness else _NOT_REPORTED)
        if self.generation.has_missed(known) and not fitness.has(STALE):
            return fitness.with_flaw(STALE, "out of date: it has missed a change (run site.yml)", temporary=False)
        return fitness

    def encode(self, groups: Mapping[str, Group] = _NO_GROUPS) -> bytes:
        """Serialize the message as JSON. It has to fit a packet, so equal fitness stands once, with ranges of VIPs."""
        shared: Dict[Fitness, List[str]] = {}
        for name, fitness in self.fitness.items():
            shared.setdefault(_with_addresses(fitness, _ranges, groups.get(name)), []).append(name)
        fields = dict(self._asdict(), generation=self.generation._asdict(), **_CONSTANT_FIELDS)
        fields.update(fitness=[(f[:4], names) for f, names in shared.items()], more=[f[4:] for f in shared])
        fields.update(moves=[(*move, False) for move in self.moves])
        return json.dumps(fields, sort_keys=True, separators=(",", ":")).encode("ascii")


def decode(message: bytes, groups: Mapping[str, Group] = _NO_GROUPS) -> Optional[HealthMessage]:
    """Parse a peer's health message, as written by HealthMessage.encode(); None if it is malformed."""
    try:
        fields = json.loads(message.decode("ascii"))
        if "format" not in fields:
            from cloudvip.base import migrations

            fields = migrations.health(fields)
        return HealthMessage(
            str(fields["revision"]),
            {
                str(group): _with_addresses(_fitness(*first, *more), _expanded, groups.get(group))
                for (first, names), more in zip(fields["fitness"], fields["more"])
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


def _fitness(flaws: Any, reason: Any, unserved: Any, temporary: Any, *more: Any) -> Fitness:
    failed, without_link, ports, last_turn = more
    return Fitness(
        _texts(flaws), str(reason), unserved, bool(temporary), failed, without_link, _texts(ports), int(last_turn)
    )


def _with_addresses(
    fitness: Fitness, convert: Callable[[Any, Optional[Group]], Any], group: Optional[Group]
) -> Fitness:
    return fitness._replace(**{field: convert(getattr(fitness, field), group) for field in _ADDRESSES})


def _ranges(unserved: Sequence[str], group: Optional[Group]) -> Tuple[str, ...]:
    """Replace three or more of a group's addresses that follow each other as text by the first and the last."""
    left, ranges = set(unserved), []
    addresses = sorted(vip.address for vip in group.vips) if group and unserved else []
    for run in [list(run) for is_unserved, run in itertools.groupby(addresses, left.__contains__) if is_unserved]:
        if len(run) > 2:
            left.difference_update(run)
            ranges.append(run[0] + _TO + run[-1])
    return tuple(sorted(left.union(ranges)))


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
    """

    interrupt: Optional[NetlinkWatcher] = None
    renew: Optional[Callable[[HealthMessage], HealthMessage]] = None

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Publish this node's health to its peers, and return after `seconds`.

        last_choice: the groups that the engine should give to this node only if no other node is available.
        """
        del health, last_choice
        (self.interrupt.wait_for_interfaces if self.interrupt else self._mover.clock.sleep)(seconds)

    def query(self) -> Dict[str, HealthMessage]:
        """Query the peers, and return the health of each one that reports it, by node name."""
        return {}

    def candidates(self, group: str, is_enough: Callable[[Fitness], bool], is_urgent: bool) -> Dict[str, Fitness]:
        """Return the present fitness of the peers that the engine may elect for a group, or SILENT, quickly.

        It may stop at a peer that `is_enough`. is_urgent: the group serves nothing, so it waits less for answers.
        """
        del group, is_enough, is_urgent
        return {}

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


def ask_peers(
    mover: Mover,
    exchange_of: Callable[[Mover, Config], HealthExchange],
    group: str,
    is_enough: Callable[[Fitness], bool],
    is_urgent: bool,
) -> Optional[Dict[str, Fitness]]:
    """Return HealthExchange.candidates(). After an error, a group that serves a part gets None, and asks again."""
    try:
        with contextlib.closing(exchange_of(mover, mover.config())) as exchange:
            return exchange.candidates(group, is_enough, is_urgent)
    except (ConfigError, ProcessError, OSError) as error:
        mover.log.warning(f"{group}: the peers cannot be asked: {error}")
        return {"a peer": SILENT} if is_urgent else None

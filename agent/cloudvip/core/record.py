# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node remembers of its times as the holder of a group. No input or output: see record_file.py.

No memory forbids a failover. A name that ends with `_at` is a monotonic time, and a `date` is a wall-clock time.
"""

from typing import AbstractSet, Any, Mapping, NamedTuple, Sequence, Set

from cloudvip.base.model import SPLIT_HOLD_DOWN, Cause

# A monotonic time before any boot.
NEVER = -1e9


class LastClaim(NamedTuple):
    """The result of the latest claim. It survives a reboot.

    date: 0 if there was none. problem: why it has failed. is_transient: only because the API was down.
    """

    date: float = 0.0
    problem: str = ""
    is_transient: bool = False

    def has_same_result(self, other: "LastClaim") -> bool:
        is_alike = bool(self.problem) == bool(other.problem) and self.is_transient == other.is_transient
        return bool(self.date) and is_alike


class Delivery(NamedTuple):
    """The VIPs that the cloud has confirmed to send to this node. All but `of_peers` survives a reboot.

    A release does not call the cloud, which goes on delivering the VIPs here until a peer claims them. So this node can
    serve them again while the API is down. See policy/deliveries.py.

    date: names this delivery to the peers. taken: the addresses that a peer has claimed since, as in a split.
    supersedes: the dates of the peers' deliveries that this one has replaced. of_peers: each peer's latest date.
    """

    date: float = 0.0
    addresses: Sequence[str] = []
    taken: Sequence[str] = []
    supersedes: Sequence[float] = []
    of_peers: Mapping[str, float] = {}

    def with_addresses(self, addresses: AbstractSet[str], date: float) -> "Delivery":
        """Return the delivery after the cloud has confirmed these addresses."""
        return self._replace(
            date=date,
            addresses=sorted({*self.addresses, *addresses}),
            taken=sorted(set(self.taken) - addresses),
            supersedes=sorted(filter(None, self.of_peers.values())),
        )

    def without(self, addresses: AbstractSet[str], by_peer: bool) -> "Delivery":
        """Return the delivery after another machine may have got these addresses. by_peer: a peer has said so."""
        lost = set(self.addresses) & addresses
        taken = sorted(lost.union(self.taken)) if by_peer else self.taken
        return self._replace(addresses=sorted(set(self.addresses) - lost), taken=taken)


class Turns(NamedTuple):
    """What has come of this node's failed VIPs: see turns.py.

    failed: the causes of Claim.failed(), by address. They outlast the release, so that a defect of all nodes gives each
    of them only one try.
    ends_at: when the present turn ends. last: see Fitness.last_turn. is_undecided: the peers have to be asked again.
    offered_at: when this node last gave a peer a try.
    """

    failed: Mapping[str, str] = {}
    ends_at: float = NEVER
    last: int = 0
    is_undecided: bool = False
    offered_at: float = NEVER

    def failed_with(self, cause: Cause) -> Set[str]:
        return {address for address, value in self.failed.items() if value == cause.value}

    @property
    def unanswered(self) -> Set[str]:
        """The addresses whose claim the cloud has not answered."""
        return self.failed_with(Cause.NO_ANSWER)


class Release(NamedTuple):
    """What the next release has to know, because the engine's stop carries no reason, and when the last one was.

    trouble: why the held group has failed. lingers: its VIPs may linger all the same.
    """

    trouble: str = ""
    lingers: bool = False
    last_at: float = NEVER


class HoldDown(NamedTuple):
    """When an audit has left the group to the other side of a split, and the nodes that were unreachable then."""

    began_at: float = NEVER
    unreachable: Mapping[str, int] = {}

    def seconds_left(self, now: float) -> float:
        """Return the seconds for which this node does not take the group back."""
        age = now - self.began_at
        return SPLIT_HOLD_DOWN - age if 0 <= age < SPLIT_HOLD_DOWN else 0.0


class Flapping(NamedTuple):
    """The group's recent failures, which only failures.py reads."""

    failures: Mapping[str, Any] = {}


class GroupRecord(NamedTuple):
    last_claim: LastClaim = LastClaim()
    delivery: Delivery = Delivery()
    turns: Turns = Turns()
    release: Release = Release()
    hold_down: HoldDown = HoldDown()
    flapping: Flapping = Flapping()

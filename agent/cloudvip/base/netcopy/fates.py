# SPDX-License-Identifier: GPL-3.0-or-later
"""A connection that is tried in the copy, and what becomes of it. No input or output."""

from typing import NamedTuple, Optional, Tuple

from cloudvip.base.netcopy.packets import Packet

# In place of an interface's name: the node's own programs.
NODE = ""


class Connection(NamedTuple):
    """A connection to, from or through the node.

    incoming: the interface on which it arrives. None: the NODE if the source is its own, or else that of the way back.
    source_port: 0 for any. is_answered: False if its packets go only one way.
    """

    source: str
    destination: str
    protocol: str
    port: int = 0
    incoming: Optional[str] = None
    source_port: int = 0
    is_answered: bool = True


class FirewallRule(NamedTuple):
    """A rule, as the program that has made it would list it. An empty text stands for the chain's policy.

    base: the chain at which the packet has entered the table. chains: those of the table that it has passed.
    position: the rule's index in its chain, unless the program is iptables-legacy.
    reached_by: the rule that has sent the packet to that chain.
    """

    program: str
    table: str
    chain: str
    text: str
    base: str = ""
    chains: Tuple[str, ...] = ()
    position: int = -1
    reached_by: str = ""

    def is_same(self, other: Optional["FirewallRule"]) -> bool:
        return other is not None and self._replace(base="", chains=()) == other._replace(base="", chains=())

    def __str__(self) -> str:
        place = f"{self.program}, table {self.table}, chain {self.chain}"
        place += f", reached by `{self.reached_by}`" if self.reached_by else ""
        return f"the rule `{self.text}` of {place}" if self.text else f"the policy of {place}"


class Arrival(NamedTuple):
    """place: the interface through which a packet has left, or the NODE. packet: as it was then."""

    place: str
    packet: Packet


class Leg(NamedTuple):
    """One packet's way from the interface, or the NODE, `place`.

    dropped_by: None if it has arrived, or if the kernel itself has dropped it, as for the lack of a route.
    doubt: why the node might not drop it as the copy has. accepted_by: only for a connection that is explained.
    """

    place: str
    packet: Packet
    arrival: Optional[Arrival] = None
    dropped_by: Optional[FirewallRule] = None
    doubt: str = ""
    accepted_by: Tuple[FirewallRule, ...] = ()


class Fate(NamedTuple):
    """answer: None if the request has not arrived, or needs none."""

    request: Leg
    answer: Optional[Leg] = None

    @property
    def last(self) -> Leg:
        return self.answer or self.request

    @property
    def passes(self) -> bool:
        return self.last.arrival is not None

    def with_doubt(self, doubt: str) -> "Fate":
        last = self.last._replace(doubt=doubt)
        return self._replace(answer=last) if self.answer else self._replace(request=last)

# SPDX-License-Identifier: GPL-3.0-or-later
"""What the mover asks of a cloud, whichever it is, and which clouds there are."""

import abc
from typing import TYPE_CHECKING, Any, Callable, Collection, Dict, Iterator, NamedTuple, Optional, Sequence

from cloudvip.clock import Clock, Deadline
from cloudvip.errors import CloudError
from cloudvip.model import Truth, Vip
from cloudvip.state import State

if TYPE_CHECKING:
    from cloudvip.config import Config
    from cloudvip.findings import Finding, Node


class Assigned(NamedTuple):
    """How the move of one VIP ended.

    seconds: how long it took. error: None if the cloud delivers it here now. note: what a person should know although
    it worked; empty if there is nothing.
    """

    vip: Vip
    seconds: float
    attempts: int
    request_id: str
    error: Optional[CloudError]
    note: str = ""


class Location(NamedTuple):
    """Where the cloud delivers a VIP.

    detail: why that is unknown, or what is odd about it. owner: the interface that gets it, as the cloud calls it.
    refused: it is unknown because a permission is missing. rival: who else answers for it, in words; empty where the
    cloud is exclusive. contested: that is a node. lasting: it is unknown for a reason that time does not mend.
    """

    truth: Truth
    detail: str = ""
    owner: Optional[str] = None
    refused: bool = False
    rival: str = ""
    contested: bool = False
    lasting: bool = False


class Driver(abc.ABC):
    """All that the node knows of one cloud. The methods may be called from several threads."""

    @abc.abstractmethod
    def assign(
        self, vips: Sequence[Vip], deadline: Deadline, done: Callable[[Assigned], None], may_send: Callable[[], str]
    ) -> None:
        """Have the cloud deliver every VIP to this node, retrying what can be retried.

        may_send: asked right before each request goes out; an answer is the reason why it must not, and the end.
        done: called with each VIP's result as it comes, from any thread; every VIP has had its result when this
        returns, which is at the deadline at the latest.
        """

    @abc.abstractmethod
    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Where the cloud delivers each VIP, by address. A cloud that does not answer makes it UNKNOWN."""

    def others(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, str]:
        """The VIPs that another machine is known to have, by address, each with its interface as the cloud calls it."""
        located = self.locate(vips, deadline).items()
        return {address: place.owner for address, place in located if place.truth is Truth.ELSEWHERE and place.owner}

    def announce(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        """Tell the neighbours that this node has the VIPs on its interfaces, where nobody else tells them.

        seconds: for how long to repeat it, without the caller waiting. held: the addresses that this node still has.
        """
        del vips, held, seconds

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Who has each VIP, by address: locate() for people, who also want to know the owner."""
        return self.locate(vips, Deadline(Clock(), seconds))

    def renew(self, vips: Sequence[Vip], seconds: float, only_if_due: bool = False) -> bool:
        """Renew ahead of need what a takeover signs with. Returns whether anything was renewed. Raises CloudError."""
        del vips, seconds, only_if_due
        return False

    def facts(self) -> Dict[str, Any]:
        """What `cloudvip status` says of this cloud beside the VIPs. Asks nobody."""
        return {}

    def examine(self, node: "Node") -> "Iterator[Finding]":
        """What `cloudvip doctor` looks at in this cloud only. Moves nothing."""
        del node
        return iter(())


def _oci(config: "Config", state: State, clock: Clock) -> Driver:
    from cloudvip.clouds.oci import Oci

    return Oci(config, state, clock)


def _l2(config: "Config", state: State, clock: Clock) -> Driver:
    from cloudvip.clouds.l2 import L2

    return L2(config, state, clock)


# By the name that the configuration gives the cloud. A driver is loaded when it is needed: a release and a monitor
# never need TLS and HTTP, and loading those takes longer than the work itself.
DRIVERS = {"oci": _oci, "openstack": _l2, "none": _l2}
# Those that deliver an address to one node only, whatever several of them believe. Elsewhere two can answer for it.
EXCLUSIVE = ("oci",)
# Those that give each interface a MAC address of its own.
BY_MAC = ("oci", "openstack")


def connect(config: "Config", state: State, clock: Clock) -> Driver:
    """The driver of the configuration's cloud. Raises ConfigError if the cloud's own settings cannot be used."""
    return DRIVERS[config.cloud](config, state, clock)

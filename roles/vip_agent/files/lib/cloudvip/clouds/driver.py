# SPDX-License-Identifier: GPL-3.0-or-later
"""What the program asks of every cloud: its record, and its driver."""

import abc
from typing import (
    TYPE_CHECKING,
    Any,
    Callable,
    Collection,
    Dict,
    Iterator,
    List,
    Mapping,
    NamedTuple,
    Optional,
    Sequence,
    Set,
)

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import Interface
from cloudvip.base.state import State

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding
    from cloudvip.base.log import Log
    from cloudvip.clouds.fencing import FenceDriver


class Assigned(NamedTuple):
    """How the move of one VIP ended.

    seconds: how long it took. error: None if this node has all of it that any node could get. note: what a person
    should know although it worked. missing: what no node could get, in the words of Location.missing.
    retried: the last error that a later attempt overcame.
    """

    vip: Vip
    seconds: float
    attempts: int
    request_id: str
    error: Optional[CloudError]
    note: str = ""
    missing: str = ""
    retried: str = ""


class Location(NamedTuple):
    """Where the cloud delivers a VIP.

    detail: why that is unknown, or what is odd about it. owner: the interface that gets it, as the cloud calls it.
    refused: it is unknown because a permission is missing. rival: who else answers for it, in words; empty where the
    cloud is exclusive. contested: that is a node. lasting: it is unknown for a reason that waiting does not fix.
    doubtful: that it is elsewhere may be out of date. unseen: no read has shown this node's last claim of it yet.
    partly: it is elsewhere, but a part of what leads to it is here. free: it is elsewhere, and nobody has it.
    missing: what leads to it and no node could get, in words; `presence` is that of the rest. gone: there is no rest.
    remedy: CloudError.remedy of the error that has made it unknown.
    """

    presence: Presence
    detail: str = ""
    owner: Optional[str] = None
    refused: bool = False
    rival: str = ""
    contested: bool = False
    lasting: bool = False
    doubtful: bool = False
    unseen: bool = False
    partly: bool = False
    free: bool = False
    missing: str = ""
    gone: bool = False
    remedy: str = ""


def unknown(error: CloudError) -> Location:
    """The location of a VIP whose lookup has failed."""
    refused, lasting = error.kind is ErrorKind.PERMISSION, error.kind is ErrorKind.FATAL
    return Location(Presence.UNKNOWN, str(error), refused=refused, lasting=lasting, remedy=error.remedy)


def nowhere(missing: str) -> Location:
    """The location of a VIP of which no node could get anything."""
    return Location(Presence.ELSEWHERE, missing, missing=missing, gone=True)


class NodeView:
    """This node as `cloudvip doctor` shows it to a driver or an engine. One step may fill in what later ones need.

    config_file: not the one in force during a trial. by_interface: one VIP of each interface, by the interface's name.
    primary: the addresses that the cloud has given to the node itself. held: who has each VIP, by its address; empty
    until somebody has asked.
    """

    def __init__(self, config: Config, config_file: str, state: State, deadline: Deadline) -> None:
        self.config = config
        self.config_file = config_file
        self.state = state
        self._deadline = deadline
        self.vips: List[Vip] = [vip for group in config.groups.values() for vip in group.vips]
        self.by_interface: Dict[str, Vip] = {}
        for vip in self.vips:
            self.by_interface.setdefault(vip.interface, vip)
        self.interfaces: List[Interface] = []
        self.primary: Set[str] = set()
        self.held: Dict[str, Location] = {}

    def at_most(self, seconds: float) -> float:
        """So many seconds, or what is left of the time that doctor has."""
        return max(0.0, min(seconds, self._deadline.remaining()))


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
        """The VIPs that another machine is known to have, by address, each with its interface as the cloud calls it.

        Those that are gone are among them, with an empty text.
        """
        return {
            address: place.owner or ""
            for address, place in self.locate(vips, deadline).items()
            if place.presence is Presence.ELSEWHERE and (place.owner or place.gone)
        }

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

    def examine(self, node: NodeView) -> "Iterator[Finding]":
        """What `cloudvip doctor` looks at in this cloud only. Moves nothing."""
        del node
        return iter(())


# Sends a title and a text to a topic, which comes first. Raises CloudError.
Publish = Callable[[str, str, str], None]


class Cloud(NamedTuple):
    """The record of a cloud. Every monitor loads it, so its functions import what they need when they are called.

    driver: makes the driver, or raises ConfigError.
    exclusive: the cloud delivers an address to one node only. Elsewhere, two nodes can both answer for it.
    by_mac: each interface has a MAC address of its own.
    fence_driver: makes what switches instances off, or raises ConfigError or CloudError. None without fencing.
    fences_without_config: that also works on an instance that has only the fence agent, and then gets no configuration.
    publisher: makes what sends notifications to topics, from the cloud's part of notify.json. None without topics.
    topic_advice: what `cloudvip doctor` adds if a message to a topic has failed.
    """

    driver: Callable[[Config, State, Clock], Driver]
    exclusive: bool = False
    by_mac: bool = False
    fence_driver: Optional[Callable[[Optional[Config], State, Clock, "Log"], "FenceDriver"]] = None
    fences_without_config: bool = False
    publisher: Optional[Callable[[Mapping[str, Any], State, Clock], Publish]] = None
    topic_advice: str = ""

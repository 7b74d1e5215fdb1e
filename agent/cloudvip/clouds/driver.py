# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface that each cloud implements: a Driver, and a Cloud record that describes it."""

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
    Tuple,
)

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import Interface
from cloudvip.base.state import State

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding
    from cloudvip.base.log import Log
    from cloudvip.clouds.fencing import FenceDriver

# Timeout of one API call, in seconds: long enough for a slow API, and short enough to leave time for a retry.
CALL_SECONDS = 8.0

# With these names, a driver need not import the module `findings`, which would delay a takeover.
Findings = Iterator["Finding"]
SourceChecks = Iterator[Tuple[Sequence[Vip], "Finding"]]


class AssignResult(NamedTuple):
    """The result of assigning one VIP to this node.

    seconds: how long the assignment took.
    error: None if this node got every part of the VIP that any node could get.
    note: a remark for the operator, although the assignment succeeded.
    missing: describes the parts that no node could get, as Location.missing does.
    retried: the last error that a retry overcame.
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

    detail: why the location is unknown, or what is unusual about it.
    owner: the cloud's ID of the interface that receives the VIP's traffic.
    refused: the location is unknown because a permission is missing.
    rival: describes another machine that also answers for the VIP; always empty in an exclusive cloud.
    contested: the rival is a node of this cluster.
    permanent: the location is unknown because of a permanent error.
    maybe_stale: ELSEWHERE may come from a stale read.
    unconfirmed: no read has confirmed this node's latest claim yet.
    partly: the VIP is elsewhere, but one of its parts, such as a route, points here.
    free: the VIP is not assigned to any interface.
    missing: describes the parts that no node could get; `presence` refers to the remaining parts.
    gone: all parts are missing.
    remedy: CloudError.remedy of the error that made the location unknown.
    """

    presence: Presence
    detail: str = ""
    owner: Optional[str] = None
    refused: bool = False
    rival: str = ""
    contested: bool = False
    permanent: bool = False
    maybe_stale: bool = False
    unconfirmed: bool = False
    partly: bool = False
    free: bool = False
    missing: str = ""
    gone: bool = False
    remedy: str = ""


def unknown_location(error: CloudError) -> Location:
    """Return the UNKNOWN location for a VIP whose lookup failed with `error`."""
    refused = error.kind is ErrorKind.PERMISSION
    permanent = error.kind is ErrorKind.FATAL
    return Location(Presence.UNKNOWN, str(error), refused=refused, permanent=permanent, remedy=error.remedy)


def gone_location(missing: str) -> Location:
    """Return the location for a VIP whose cloud objects are all missing, so that no node can claim it."""
    return Location(Presence.ELSEWHERE, missing, missing=missing, gone=True)


class NodeView:
    """The node's data that the checks of `cloudvip doctor` share. Earlier checks fill in fields for later ones.

    config_file: the configuration under test, which during a trial is not the active one.
    by_interface: one VIP of each interface, by interface name.
    locations: the location of each VIP, by address; empty until a check has looked it up.
    detached: the configured names of the interfaces that a check has reported as gone. Later checks skip these.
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
        self.locations: Dict[str, Location] = {}
        self.detached: Set[str] = set()

    @property
    def attached_vips(self) -> List[Vip]:
        """Return the VIPs whose interfaces no check has reported as gone."""
        return [vip for vip in self.vips if vip.interface not in self.detached]

    def report_detached(self, vip: Vip, subject: str, text: str) -> Findings:
        """Yield the failure for a VIP's interface that is gone, unless an earlier check has reported that."""
        from cloudvip.base.findings import PLAYBOOK, failure

        if vip.interface not in self.detached:
            self.detached.add(vip.interface)
            yield failure(subject, text, f"attach it, or {PLAYBOOK}")

    @property
    def routed_vips(self) -> List[Vip]:
        """Return the IPv4 VIPs of the groups that route packets."""
        return [vip for name in self.config.routed for vip in self.config.groups[name].vips if not vip.ipv6]

    def at_most(self, seconds: float) -> float:
        """Return `seconds`, capped to the time left until doctor's deadline."""
        return max(0.0, min(seconds, self._deadline.remaining()))


class Driver(abc.ABC):
    """The agent's interface to one cloud. The methods may be called from several threads."""

    # assign() calls this with the error of each failed attempt, because its retries may go on for a minute.
    attempt_failed: Callable[[str], object] = str
    # The timeout of each API call, within the deadline. The user's script has the timeout that the user has set.
    call_seconds = CALL_SECONDS

    @abc.abstractmethod
    def assign(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[AssignResult]:
        """Make the cloud deliver each VIP to this node, retrying transient errors.

        Yield one result for each VIP, the last one at the deadline at the latest.
        """

    @abc.abstractmethod
    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Return where the cloud delivers each VIP, by address; UNKNOWN if the cloud does not respond."""

    def held_by_others(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, str]:
        """Map the address of each VIP that another machine is known to have to the cloud's ID of that interface.

        VIPs whose cloud objects are gone are included, with an empty string.
        """
        return {
            address: place.owner or ""
            for address, place in self.locate(vips, deadline).items()
            if place.presence is Presence.ELSEWHERE and (place.owner or place.gone)
        }

    def announce(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        """Send gratuitous ARP or neighbour advertisements for the VIPs, where needed. The default is a no-op.

        held: returns the addresses that this node still holds.
        seconds: how long to repeat the announcements in the background.
        """
        del vips, held, seconds

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Return each VIP's location by address, as locate() does, but with its owner filled in for reports."""
        return self.locate(vips, Deadline(Clock(), seconds))

    def is_renewal_due(self) -> bool:
        """Return whether the credentials for a takeover should be renewed now, from local data only."""
        return False

    def renew(self, vips: Sequence[Vip], seconds: float) -> bool:
        """Renew the credentials for a takeover in advance, and return whether they were renewed. Raises CloudError."""
        del vips, seconds
        return False

    def facts(self) -> Dict[str, Any]:
        """Return the cloud-specific fields of `cloudvip status`, from local data only."""
        return {}

    def examine(self, node: NodeView) -> Findings:
        """Yield the findings of the cloud-specific checks of `cloudvip doctor`. Moves no VIP."""
        del node
        return iter(())

    def examine_source_checks(self, node: NodeView) -> SourceChecks:
        """Yield, for each interface whose source/destination check has to be off, the VIPs that need it and a finding.

        The finding is a failure if the check is on. If it is unknown, the finding is a warning, or a failure that names
        the denied `operation`.
        """
        del node
        return iter(())


# Publishes a notification, given the topic, the title and the text. Raises CloudError.
Publish = Callable[[str, str, str], None]


class Cloud(NamedTuple):
    """The properties and factories of one cloud. Every monitor loads this record, so the factories import lazily.

    driver: creates the driver, or raises ConfigError.
    exclusive: the cloud delivers an address to one node only. Otherwise, two nodes can both answer for it.
    by_mac: each interface has a unique MAC address.
    fence_driver: creates the fence driver, or raises ConfigError or CloudError. None if the cloud cannot fence.
    fences_without_config: fencing also works where only the fence agent is installed; the Config is then None.
    publisher: creates a Publish function from the cloud's section of notify.json. None if the cloud has no topics.
    topic_advice: a hint that `cloudvip doctor` adds when publishing to a topic has failed.
    sandboxed_trial: yields the failures of a staged configuration, given the active configuration and state. It runs in
        the engines' sandbox. None if the cloud runs no code of the user.
    has_dry_run: whether Driver.examine() shows that a claim would work. Otherwise only a real claim does.
    """

    driver: Callable[[Config, State, Clock], Driver]
    exclusive: bool = False
    by_mac: bool = False
    fence_driver: Optional[Callable[[Optional[Config], State, Clock, "Log"], "FenceDriver"]] = None
    fences_without_config: bool = False
    publisher: Optional[Callable[[Mapping[str, Any], State, Clock], Publish]] = None
    topic_advice: str = ""
    sandboxed_trial: Optional[Callable[[NodeView, Optional[Config], State, Clock], Findings]] = None
    has_dry_run: bool = False

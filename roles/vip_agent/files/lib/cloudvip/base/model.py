# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known about a group of VIPs, and the one function that decides what follows from it. No input or output."""

import enum
from types import MappingProxyType
from typing import Any, Container, Dict, Iterable, Mapping, NamedTuple, Optional, Sequence, Tuple

# Seconds for which nodes that both believe in their claims leave things as they are: long enough not to flap,
# short enough in case the other one has died unnoticed.
HOLD_DOWN = 600.0
# Seconds for which the old holder goes on answering after a planned stop. A claim usually takes a second or two, and
# ten on a node that has just booted. Meanwhile, programs on the old holder that call a VIP reach their own node.
LINGER = 30
# How often an address of a held group that the cloud delivers elsewhere is taken back.
RECLAIMS = 3


class Presence(enum.Enum):
    """Where something is, as seen from this node. UNKNOWN means that it could not be looked at, never "not here"."""

    HERE = "here"
    ELSEWHERE = "elsewhere"
    UNKNOWN = "unknown"


class Link(enum.Enum):
    """The state of the interface that a VIP belongs to."""

    UP = "up"
    NO_CARRIER = "no carrier"
    MISSING = "missing"
    UNKNOWN = "unknown"


class Operation(enum.Enum):
    """What is asked for."""

    CLAIM = "claim"
    ADOPT = "adopt"
    RELEASE = "release"
    MONITOR = "monitor"
    AUDIT = "audit"
    APPLY = "apply"


class Outcome(enum.Enum):
    """How it ended; ocf.py makes return codes of these."""

    SUCCESS = "success"
    NOT_RUNNING = "not running"
    FAILED = "failed"


class Vip(NamedTuple):
    """One VIP as this node serves it. `interface` is the name that its interface had when it was configured.

    cloud: what its cloud knows it by. Only the cloud's driver looks inside. by_mac: whether `mac` alone identifies the
    interface, as it does in a cloud. On an ordinary host, a VLAN has the MAC address of its parent, and a bond or a
    bridge changes its own. primary: there, the node's own address on the interface; empty from earlier versions.
    """

    name: str
    address: str
    prefix: int
    interface: str
    mac: str
    cloud: Mapping[str, Any] = MappingProxyType({})
    by_mac: bool = True
    primary: str = ""

    @classmethod
    def read(cls, data: Mapping[str, Any]) -> "Vip":
        """A VIP as files have it: all that is not the model's stands beside it, and is the cloud's.

        Raises KeyError and TypeError.
        """
        cloud = {key: value for key, value in data.items() if key not in cls._fields}
        known = data["name"], data["address"], data["prefix"], data["interface"], data["mac"]
        primary = data.get("primary", "")
        if tuple(map(type, (*known, primary))) != (str, str, int, str, str, str):
            raise TypeError(known)
        # Without `by_mac`, as in all claims of earlier versions, a VIP that a cloud has an object for is in a cloud.
        return cls(*known, MappingProxyType(cloud), bool(data.get("by_mac", cloud)), primary)

    def flat(self) -> Dict[str, Any]:
        """The reverse of read()."""
        flat = dict(zip(self._fields[:5], self), **self.cloud)
        if self.primary:
            flat["primary"] = self.primary
        return flat if self.by_mac == bool(self.cloud) else dict(flat, by_mac=self.by_mac)

    @property
    def missing(self) -> str:
        """What to say when its interface is not found."""
        if self.by_mac:
            return f"no interface has the MAC address {self.mac} ({self.interface})"
        return f"the interface {self.interface} has gone, or no longer has the address {self.primary or self.mac}"

    @property
    def ipv6(self) -> bool:
        """Whether it is an IPv6 address."""
        return ":" in self.address

    def is_same(self, other: "Optional[Vip]") -> bool:
        """Whether it needs no new claim: it does on another interface or as another object, not under another name.

        A claim that was written by an earlier version may lack something of what the cloud knows.
        """
        return (
            other is not None
            and self.address == other.address
            and self._has_interface_of(other)
            and all(other.cloud.get(key, value) == value for key, value in self.cloud.items())
        )

    def _has_interface_of(self, other: "Vip") -> bool:
        if not self.by_mac and self.interface == other.interface:
            return True
        return self.primary == other.primary if self.primary and other.primary else self.mac == other.mac


class Group(NamedTuple):
    """VIPs that are together on one node. revision: a fingerprint of them."""

    name: str
    revision: str
    vips: Tuple[Vip, ...]


class Claim(NamedTuple):
    """What this node has claimed and not released. It outlives the process, not a reboot.

    complete: False from the moment a claim begins until it has succeeded, so that one cut short is not taken for one
    that holds.
    pending: why a VIP could not be claimed yet, or not all of it, by address. One for which the cloud lacks something
    is among `vips` and on its interface, so that services can bind to it. Any other is neither.
    since: when each VIP was last claimed, by address, in seconds of wall-clock time.
    arrived: for a VIP that was claimed again while this node held it, the time of the first claim.
    """

    group: str
    revision: str
    complete: bool
    vips: Tuple[Vip, ...]
    pending: Dict[str, str]
    since: Dict[str, float]
    arrived: Mapping[str, float] = MappingProxyType({})

    def held_since(self) -> Dict[str, float]:
        """Since when this node has held each VIP without interruption, by address."""
        return {address: self.arrived.get(address, at) for address, at in self.since.items()}


class Observation(NamedTuple):
    """One VIP: what should be, and where the cloud and the interface (`local`) each have it.

    doubtful: that the cloud has it elsewhere does not show that another node has taken it over. gone: the cloud has
    nothing that a node could claim. free: it is elsewhere, and no node has claimed it there. foreign: it is with a
    machine outside of the cluster.
    """

    vip: Vip
    wanted: bool
    claimed: bool
    cloud: Presence
    local: Presence
    link: Link
    doubtful: bool = False
    gone: bool = False
    free: bool = False
    foreign: bool = False


class Decision(NamedTuple):
    """What an operation has to do, and the result if all of that works.

    assign: VIPs that the cloud is asked to deliver here. add, remove: VIPs to put on, take off the interfaces.
    refused: VIPs that cannot be served here now, with the reason.
    """

    outcome: Outcome
    reason: str = ""
    assign: Tuple[Vip, ...] = ()
    add: Tuple[Vip, ...] = ()
    remove: Tuple[Vip, ...] = ()
    refused: Tuple[Tuple[Vip, str], ...] = ()


def _names(observations: Iterable[Observation]) -> str:
    return ", ".join(f"{s.vip.address} on {s.vip.interface}" for s in observations)


def _link_fault(observation: Observation) -> str:
    """Why the VIP's interface cannot carry it, or an empty string. An unknown state is not a fault."""
    vip = observation.vip
    if observation.link is Link.MISSING:
        return f"{vip.address}: {vip.missing}; is it attached?"
    if observation.link is Link.NO_CARRIER:
        return f"{vip.address}: interface {vip.interface} has no carrier; is it up?"
    return ""


def _claim(observations: Sequence[Observation]) -> Decision:
    wanted = [s for s in observations if s.wanted]
    refused = tuple((s.vip, _link_fault(s)) for s in wanted if _link_fault(s))
    if refused:
        return Decision(Outcome.FAILED, "; ".join(reason for _vip, reason in refused), refused=refused)
    return Decision(
        Outcome.SUCCESS,
        # Every address is assigned, wherever the cloud has it: one PUT is cheaper than asking first, and idempotent.
        assign=tuple(s.vip for s in wanted),
        add=tuple(s.vip for s in wanted if s.local is not Presence.HERE),
        remove=tuple(s.vip for s in observations if not s.wanted),
    )


def _apply(observations: Sequence[Observation]) -> Decision:
    new = [s for s in observations if s.wanted and not s.claimed]
    able = [s for s in new if not _link_fault(s)]
    return Decision(
        Outcome.SUCCESS,
        assign=tuple(s.vip for s in able),
        add=tuple(s.vip for s in able if s.local is not Presence.HERE),
        remove=tuple(s.vip for s in observations if not s.wanted),
        refused=tuple((s.vip, _link_fault(s)) for s in new if _link_fault(s)),
    )


def may_take_back(count: int, last: float, now: float) -> bool:
    """Whether an address may be taken back that was taken back `count` times since its claim, most recently at `last`.

    At once, and then so rarely that it cannot flap between two nodes that both have a claim.
    """
    return count == 0 or (count < RECLAIMS and now - last >= HOLD_DOWN)


def _monitor(observations: Sequence[Observation], interrupted: bool, repair: bool, exclusive: bool) -> Decision:
    # What is claimed counts, not what is configured: the configuration changes before the cluster says "reload".
    claimed = [s for s in observations if s.claimed]
    counted = claimed or list(observations)
    present = [s for s in counted if s.local is Presence.HERE]
    missing = [s for s in counted if s.local is Presence.ELSEWHERE]
    if claimed and len(present) + len(missing) < len(counted):
        return Decision(Outcome.SUCCESS, "the interfaces cannot be read; the claim stands until they can")
    problems = [_link_fault(s) for s in counted if _link_fault(s)]
    if missing and not problems:
        problems = [f"address missing: {_names(missing)}"]
        taken = [s for s in missing if s.cloud is Presence.ELSEWHERE and not exclusive]
        if taken:
            problems += [f"another node has {_names(taken)}"]
        elif claimed and repair:
            # No harm even if another node has taken over and the cloud is exclusive: the audit finds out.
            return Decision(Outcome.SUCCESS, problems[0] + "; put back", add=tuple(s.vip for s in missing))
    if not present:
        return Decision(Outcome.NOT_RUNNING, "; ".join(problems) if claimed else "")
    if not claimed:
        # Whoever configured them, nothing says that the cloud delivers them here; a stop takes them off.
        cause = "an earlier claim did not finish" if interrupted else "this node has not claimed the group"
        return Decision(Outcome.FAILED, f"{cause}; present all the same: {_names(present)}")
    return Decision(Outcome.FAILED if problems else Outcome.SUCCESS, "; ".join(problems))


def _audit(
    observations: Sequence[Observation], interrupted: bool, repair: bool, not_again: Container[str], exclusive: bool
) -> Decision:
    local = _monitor(observations, interrupted, repair, exclusive)
    if local.outcome is not Outcome.SUCCESS:
        return local
    claimed = [s for s in observations if s.claimed]
    existing = [s for s in claimed if not s.gone]
    lost = [s for s in existing if s.cloud is Presence.ELSEWHERE]
    if not lost:
        return local
    doubt = ", or its answer is out of date" if any(s.doubtful for s in lost) else ""
    reason = f"{'the cloud delivers elsewhere' + doubt if exclusive else 'another node has'}: {_names(lost)}"
    has_no_peer = all(s.free or s.foreign for s in existing)
    is_unrivalled = has_no_peer or any(s.cloud is Presence.HERE or s.doubtful for s in existing)
    if len(lost) == len(existing) and not is_unrivalled:
        # Another node has taken the group over (a split cluster, or this node was frozen), or a person has. Taking it
        # back would make it flap, so this node lets go and the cluster decides. Pacemaker treats "not running" and
        # "failed" alike here: with migration-threshold=1 it stops the group on this node, which has no effect any more,
        # and starts it elsewhere or leaves it where it runs. "Not running" is the one that is true, that every later
        # monitor and probe will confirm, and that asks nothing of a stop.
        reason = f"the whole group was moved away; {reason} (cloudvip status shows where)"
        return Decision(Outcome.NOT_RUNNING, reason, remove=tuple(s.vip for s in claimed) if repair else ())
    # A part elsewhere was moved by mistake or by a lost change, and a restart would interrupt the rest. It is
    # taken back only while the cloud still delivers something here, or nothing to another node: that is what tells it
    # from a takeover.
    # Where the cloud is not exclusive, nobody can take it from the other node.
    held = repair and exclusive and is_unrivalled
    assign = tuple(s.vip for s in lost if held and s.vip.address not in not_again)
    return Decision(Outcome.SUCCESS, reason, assign=assign)


def decide(
    operation: Operation,
    observations: Sequence[Observation],
    interrupted: bool = False,
    repair: bool = False,
    not_again: Container[str] = (),
    exclusive: bool = True,
) -> Decision:
    """What `operation` has to do about the VIPs of one group, and with which result.

    interrupted: the group's last claim began and never finished. repair: a monitor or an audit may act, not only look.
    not_again: addresses that an audit must not take back now. exclusive: whether the cloud delivers to one node only.
    """
    if operation is Operation.CLAIM:
        return _claim(observations)
    if operation is Operation.RELEASE:
        # Not only those seen on their own interface: an address has to go from wherever on this node it is.
        return Decision(Outcome.SUCCESS, remove=tuple(s.vip for s in observations))
    if operation is Operation.APPLY:
        return _apply(observations)
    if operation is Operation.AUDIT:
        return _audit(observations, interrupted, repair, not_again, exclusive)
    return _monitor(observations, interrupted, repair, exclusive)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The data model of VIP groups, and the pure functions that decide what a monitor and an audit do."""

import enum
from types import MappingProxyType
from typing import Any, Container, Dict, Iterable, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

# Hold-down times, in seconds. They are long enough to prevent flapping, and short enough to recover if the other side
# has died unnoticed. Until a holder takes VIPs back again from a machine that keeps taking them:
TAKE_BACK_HOLD_DOWN = 600.0
# Until a node claims a group again that it has lost to the other side of a split:
SPLIT_HOLD_DOWN = 600.0
# Seconds for which the old holder keeps answering for its VIPs after a planned stop. The new holder's claim usually
# takes a second or two, and ten just after boot. Meanwhile, local connections to a VIP stay on the old holder.
LINGER = 30


class Presence(enum.Enum):
    """Where an address is, as seen from this node. UNKNOWN means that the lookup failed, never "not here"."""

    HERE = "here"
    ELSEWHERE = "elsewhere"
    UNKNOWN = "unknown"


class LinkState(enum.Enum):
    """The state of the interface that a VIP belongs to."""

    UP = "up"
    NO_CARRIER = "no carrier"
    MISSING = "missing"
    UNKNOWN = "unknown"


class Operation(enum.Enum):
    """The operations that the agent performs on a VIP group."""

    CLAIM = "claim"
    ADOPT = "adopt"
    RELEASE = "release"
    MONITOR = "monitor"
    AUDIT = "audit"
    APPLY = "apply"


class Outcome(enum.Enum):
    """The result of an operation. ocf.py maps these to OCF return codes."""

    SUCCESS = "success"
    NOT_RUNNING = "not running"
    FAILED = "failed"


class Vip(NamedTuple):
    """One VIP, as configured for this node.

    interface: the interface's name at the time of configuration.
    cloud: the cloud's IDs for the VIP, which only the cloud's driver interprets.
    by_mac: whether `mac` alone identifies the interface, as in a cloud. On an ordinary host, a VLAN shares its parent's
        MAC address, and bonds and bridges change theirs.
    primary: on an ordinary host, the node's own address on the interface; empty if unknown.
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
    def from_json(cls, data: Mapping[str, Any]) -> "Vip":
        """Build a Vip from its flat JSON form; unknown keys go into `cloud`. Raises KeyError and TypeError."""
        cloud = {key: value for key, value in data.items() if key not in cls._fields}
        known = data["name"], data["address"], data["prefix"], data["interface"], data["mac"]
        primary = data.get("primary", "")
        if tuple(map(type, (*known, primary))) != (str, str, int, str, str, str):
            raise TypeError(known)
        return cls(*known, MappingProxyType(cloud), bool(data.get("by_mac", cloud)), primary)

    def to_json(self) -> Dict[str, Any]:
        flat = dict(zip(self._fields[:5], self), **self.cloud)
        if self.primary:
            flat["primary"] = self.primary
        return flat if self.by_mac == bool(self.cloud) else dict(flat, by_mac=self.by_mac)

    @property
    def missing_interface(self) -> str:
        """The error message to show when the VIP's interface is not found."""
        if self.by_mac:
            return f"no interface has the MAC address {self.mac} ({self.interface})"
        return f"the interface {self.interface} has gone, or no longer has the address {self.primary or self.mac}"

    @property
    def ipv6(self) -> bool:
        return ":" in self.address

    def is_same(self, other: "Optional[Vip]") -> bool:
        """Return whether `other` has the same address, interface and cloud object, and so needs no new claim.

        The name may differ. A cloud ID that one side lacks is unknown, and so no difference.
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
    """VIPs that are always on the same node. `revision` is a hash of the VIPs, which changes when they do."""

    name: str
    revision: str
    vips: Tuple[Vip, ...]


class Cause(enum.Enum):
    """Why a VIP is pending. Claim files, the status and the metrics have these values."""

    # Its interface is missing, or has no carrier.
    LINK = "link"
    # The kernel does not accept the address.
    ADDRESS = "address"
    # The cloud has refused to deliver it to this node.
    REFUSED = "refused"
    # The cloud has not answered, so it may or may not deliver the VIP here.
    NO_ANSWER = "no answer"
    # One of its cloud objects does not exist, so no node could do better.
    MISSING = "missing"
    # It was added to the held group, and has never been served. A run must not move the other VIPs for that.
    NEW = "new"


class Pending(NamedTuple):
    """Why a holder does not serve a VIP, or does not know that it does. is_gone: the cloud has deleted all of it."""

    cause: Cause
    reason: str
    is_gone: bool = False

    @property
    def is_beyond_help(self) -> bool:
        """True if the VIP is no reason for a failover, whatever becomes of its link."""
        return self.is_gone or self.cause is Cause.NEW


class Claim(NamedTuple):
    """The stored record of a group that this node holds. A reboot clears it.

    complete: False until each VIP has been tried, so that an interrupted claim is not mistaken for a valid one.
    pending: by address, those of `vips` that are not served. Their addresses are on this node all the same, so that
        services can bind to them.
    since: by address, the wall-clock time of the VIP's latest claim.
    first_claimed: by address, the time of the first claim, for a VIP that was claimed again while this node held it.
    """

    group: str
    revision: str
    complete: bool
    vips: Tuple[Vip, ...]
    pending: Dict[str, Pending]
    since: Dict[str, float]
    first_claimed: Mapping[str, float] = MappingProxyType({})

    def held_since(self) -> Dict[str, float]:
        """Return, by address, the time since which this node has held each VIP without interruption."""
        return {address: self.first_claimed.get(address, at) for address, at in self.since.items()}

    def failed(self) -> Dict[str, Cause]:
        """Return, by address, the causes of the pending VIPs that another node may be able to serve."""
        return {a: each.cause for a, each in self.pending.items() if each.cause not in (Cause.MISSING, Cause.NEW)}

    def servable(self) -> Set[str]:
        """Return the addresses of the VIPs that count in a failover."""
        return {vip.address for vip in self.vips} - {a for a, each in self.pending.items() if each.is_beyond_help}

    def assigned(self) -> Tuple[Vip, ...]:
        """Return the VIPs that the cloud has given to this node, as far as they exist. Only they show a takeover."""
        lacking = {address for address, each in self.pending.items() if each.cause is not Cause.MISSING}
        return tuple(vip for vip in self.vips if vip.address not in lacking)


class Observation(NamedTuple):
    """The desired and the observed state of one VIP.

    wanted, claimed: the VIP is in the configuration; it is in this node's complete claim.
    cloud, local: where the cloud delivers it; whether its interface has it.
    maybe_stale: the cloud's "elsewhere" may be stale, and does not prove a takeover.
    gone: the cloud has no object left that a node could claim.
    unclaimed: it is elsewhere, but no node has claimed it.
    foreign: a machine outside of the cluster has it.
    """

    vip: Vip
    wanted: bool
    claimed: bool
    cloud: Presence
    local: Presence
    link: LinkState
    maybe_stale: bool = False
    gone: bool = False
    unclaimed: bool = False
    foreign: bool = False


class Result(NamedTuple):
    """The outcome of an operation. reason: a human-readable explanation, which may be empty."""

    outcome: Outcome
    reason: str = ""


class Decision(NamedTuple):
    """The actions that a monitor or an audit must take, and its outcome if they all succeed.

    assign: VIPs that the cloud must deliver to this node. add: VIPs to put back on their interfaces.
    """

    outcome: Outcome
    reason: str = ""
    assign: Tuple[Vip, ...] = ()
    add: Tuple[Vip, ...] = ()


def _names(observations: Iterable[Observation]) -> str:
    return ", ".join(f"{s.vip.address} on {s.vip.interface}" for s in observations)


def link_fault(vip: Vip, link: LinkState) -> str:
    """Return why the VIP's interface cannot carry it, or an empty string. An unknown link state is not a fault."""
    if link is LinkState.MISSING:
        return f"{vip.missing_interface}; is it attached?"
    return f"interface {vip.interface} has no carrier; is it up?" if link is LinkState.NO_CARRIER else ""


def decide_monitor(
    observations: Sequence[Observation], interrupted: bool = False, repair: bool = False, exclusive: bool = True
) -> Decision:
    """Compare the VIPs of one group with the interfaces. A claimed VIP without a link is pending, and no failure.

    interrupted: the group's last claim began but never finished. repair: the monitor may make changes.
    exclusive: whether the cloud delivers an address to one node only.
    """
    # Check the claimed VIPs rather than the configured ones: the configuration changes before the engine reloads.
    claimed = [s for s in observations if s.claimed]
    present = [s for s in claimed or observations if s.local is Presence.HERE]
    if not claimed:
        # Without a claim, the cloud may not deliver these addresses here. Failing makes the engine stop the group,
        # which removes them.
        cause = "an earlier claim did not finish" if interrupted else "this node has not claimed the group"
        reason = f"{cause}; present all the same: {_names(present)}"
        return Decision(Outcome.FAILED, reason) if present else Decision(Outcome.NOT_RUNNING)
    if any(s.local is Presence.UNKNOWN for s in claimed):
        return Decision(Outcome.SUCCESS, "the interfaces cannot be read; the claim stands until they can")
    missing = [s for s in claimed if s.local is Presence.ELSEWHERE and s.link is LinkState.UP]
    if not missing:
        return Decision(Outcome.SUCCESS)
    reason = f"address missing: {_names(missing)}"
    taken = [s for s in missing if s.cloud is Presence.ELSEWHERE and not exclusive]
    if repair and not taken:
        # Restoring the address is harmless in an exclusive cloud even after a takeover, which the audit detects.
        return Decision(Outcome.SUCCESS, reason + "; put back", add=tuple(s.vip for s in missing))
    reason += f"; another node has {_names(taken)}" if taken else ""
    return Decision(Outcome.FAILED if present else Outcome.NOT_RUNNING, reason)


def decide_audit(
    observations: Sequence[Observation], no_reclaim: Container[str] = (), exclusive: bool = True
) -> Decision:
    """Compare the VIPs that were assigned to this node with the cloud. NOT_RUNNING means that they must be released.

    no_reclaim: addresses that must not be taken back now. exclusive: see decide_monitor().
    """
    existing = [s for s in observations if not s.gone]
    lost = [s for s in existing if s.cloud is Presence.ELSEWHERE]
    if not lost:
        return Decision(Outcome.SUCCESS)
    doubt = ", or its answer is out of date" if any(s.maybe_stale for s in lost) else ""
    reason = f"{'the cloud delivers elsewhere' + doubt if exclusive else 'another node has'}: {_names(lost)}"
    has_no_peer = all(s.unclaimed or s.foreign for s in existing)
    is_unrivalled = has_no_peer or any(s.cloud is Presence.HERE or s.maybe_stale for s in existing)
    if len(lost) == len(existing) and not is_unrivalled:
        # Another node has taken the group over (split brain, or this node was frozen), or an operator has moved it.
        # Taking it back would cause flapping, so this node releases it and the cluster decides. Pacemaker treats "not
        # running" and "failed" alike here: with migration-threshold=1, it stops the group on this node, which is now a
        # no-op, and starts it elsewhere or leaves it where it runs. NOT_RUNNING is accurate, agrees with every later
        # monitor and probe, and does not depend on a stop.
        return Decision(Outcome.NOT_RUNNING, f"the whole group was moved away; {reason} (cloudvip status shows where)")
    # These VIPs were moved by mistake or by a lost update, and restarting the group would interrupt the others. Take
    # them back only if it is no takeover: the cloud still delivers a VIP here, or none to another node. In a
    # non-exclusive network, an address cannot be taken away from another node.
    assign = tuple(s.vip for s in lost if exclusive and is_unrivalled and s.vip.address not in no_reclaim)
    return Decision(Outcome.SUCCESS, reason, assign=assign)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The data model of VIP groups, and decide(), the pure function that chooses each operation's actions."""

import enum
from types import MappingProxyType
from typing import Any, Container, Dict, Iterable, Mapping, NamedTuple, Optional, Sequence, Tuple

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
    primary: on an ordinary host, the node's own address on the interface; empty in files of earlier versions.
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
        # Claims of earlier versions lack `by_mac`. It defaults to true for a VIP that has cloud IDs.
        return cls(*known, MappingProxyType(cloud), bool(data.get("by_mac", cloud)), primary)

    def to_json(self) -> Dict[str, Any]:
        """Return the flat JSON form that from_json() parses."""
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

        The name may differ. Cloud IDs that one side lacks are ignored, because earlier versions stored fewer.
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


class Claim(NamedTuple):
    """The stored record of the VIPs that this node has claimed and not released. A reboot clears it.

    complete: False until the claim has succeeded, so that an interrupted claim is not mistaken for a valid one.
    pending: by address, why a VIP is not fully claimed yet. If its cloud object is missing, the VIP is still in `vips`
        and on its interface, so that services can bind to it. Other pending VIPs are in neither.
    since: by address, the wall-clock time of the VIP's latest claim.
    first_claimed: by address, the time of the first claim, for a VIP that was claimed again while this node held it.
    """

    group: str
    revision: str
    complete: bool
    vips: Tuple[Vip, ...]
    pending: Dict[str, str]
    since: Dict[str, float]
    first_claimed: Mapping[str, float] = MappingProxyType({})

    def held_since(self) -> Dict[str, float]:
        """Return, by address, the time since which this node has held each VIP without interruption."""
        return {address: self.first_claimed.get(address, at) for address, at in self.since.items()}


class Observation(NamedTuple):
    """The desired and the observed state of one VIP, as input for decide().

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


class Decision(NamedTuple):
    """The actions that an operation must take, and its outcome if they all succeed.

    assign: VIPs that the cloud must deliver to this node.
    add, remove: VIPs to add to the interfaces, and to remove from them.
    refused: VIPs that cannot be served here now, each with the reason.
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
    """Return why the VIP's interface cannot carry it, or an empty string. An unknown link state is not a fault."""
    vip = observation.vip
    if observation.link is LinkState.MISSING:
        return f"{vip.address}: {vip.missing_interface}; is it attached?"
    if observation.link is LinkState.NO_CARRIER:
        return f"{vip.address}: interface {vip.interface} has no carrier; is it up?"
    return ""


def _claim(observations: Sequence[Observation]) -> Decision:
    wanted = [s for s in observations if s.wanted]
    refused = tuple((s.vip, _link_fault(s)) for s in wanted if _link_fault(s))
    if refused:
        return Decision(Outcome.FAILED, "; ".join(reason for _vip, reason in refused), refused=refused)
    return Decision(
        Outcome.SUCCESS,
        # Assign every address, wherever the cloud has it now: the call is idempotent, and cheaper than a lookup first.
        assign=tuple(s.vip for s in wanted),
        add=tuple(s.vip for s in wanted if s.local is not Presence.HERE),
        remove=tuple(s.vip for s in observations if not s.wanted),
    )


def _apply(observations: Sequence[Observation]) -> Decision:
    new = [s for s in observations if s.wanted and not s.claimed]
    servable = [s for s in new if not _link_fault(s)]
    return Decision(
        Outcome.SUCCESS,
        assign=tuple(s.vip for s in servable),
        add=tuple(s.vip for s in servable if s.local is not Presence.HERE),
        remove=tuple(s.vip for s in observations if not s.wanted),
        refused=tuple((s.vip, _link_fault(s)) for s in new if _link_fault(s)),
    )


def _monitor(observations: Sequence[Observation], interrupted: bool, repair: bool, exclusive: bool) -> Decision:
    # Check the claimed VIPs rather than the configured ones: the configuration changes before the engine reloads.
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
            # Restoring the address is harmless in an exclusive cloud even after a takeover, which the audit detects.
            return Decision(Outcome.SUCCESS, problems[0] + "; put back", add=tuple(s.vip for s in missing))
    if not present:
        return Decision(Outcome.NOT_RUNNING, "; ".join(problems) if claimed else "")
    if not claimed:
        # Without a claim, the cloud may not deliver these addresses here. Failing makes the engine stop the group,
        # which removes them.
        cause = "an earlier claim did not finish" if interrupted else "this node has not claimed the group"
        return Decision(Outcome.FAILED, f"{cause}; present all the same: {_names(present)}")
    return Decision(Outcome.FAILED if problems else Outcome.SUCCESS, "; ".join(problems))


def _audit(
    observations: Sequence[Observation], interrupted: bool, repair: bool, no_reclaim: Container[str], exclusive: bool
) -> Decision:
    local = _monitor(observations, interrupted, repair, exclusive)
    if local.outcome is not Outcome.SUCCESS:
        return local
    claimed = [s for s in observations if s.claimed]
    existing = [s for s in claimed if not s.gone]
    lost = [s for s in existing if s.cloud is Presence.ELSEWHERE]
    if not lost:
        return local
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
        reason = f"the whole group was moved away; {reason} (cloudvip status shows where)"
        return Decision(Outcome.NOT_RUNNING, reason, remove=tuple(s.vip for s in claimed) if repair else ())
    # These VIPs were moved by mistake or by a lost update, and restarting the group would interrupt the others. Take
    # them back only if it is no takeover: the cloud still delivers a VIP here, or none to another node. In a
    # non-exclusive network, an address cannot be taken away from another node.
    held = repair and exclusive and is_unrivalled
    assign = tuple(s.vip for s in lost if held and s.vip.address not in no_reclaim)
    return Decision(Outcome.SUCCESS, reason, assign=assign)


def decide(
    operation: Operation,
    observations: Sequence[Observation],
    interrupted: bool = False,
    repair: bool = False,
    no_reclaim: Container[str] = (),
    exclusive: bool = True,
) -> Decision:
    """Return the actions and the outcome of `operation` for the VIPs of one group.

    interrupted: the group's last claim began but never finished.
    repair: a monitor or an audit may make changes, instead of only reporting.
    no_reclaim: addresses that an audit must not take back now.
    exclusive: whether the cloud delivers an address to one node only.
    """
    if operation is Operation.CLAIM:
        return _claim(observations)
    if operation is Operation.RELEASE:
        # Remove every VIP, even if it was not seen on its own interface: it may be on another one.
        return Decision(Outcome.SUCCESS, remove=tuple(s.vip for s in observations))
    if operation is Operation.APPLY:
        return _apply(observations)
    if operation is Operation.AUDIT:
        return _audit(observations, interrupted, repair, no_reclaim, exclusive)
    return _monitor(observations, interrupted, repair, exclusive)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Adopt the VIPs that a node already serves before its cluster exists: record a claim, and move none."""

from typing import Iterator, Optional, Sequence, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Cause, Claim, Group, Operation, Outcome, Pending, Presence, Vip
from cloudvip.base.netdev import observations
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.base.systemd import Unit, systemctl
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, load_pins, pin_group
from cloudvip.core.services import configured_services
from cloudvip.core.succession import predecessors

# Timeout for stopping a service, in seconds. It is long because the unit has its own stop timeout.
_STOP = 3600.0


def adopt(mover: Mover, name: str, seconds: float) -> bool:
    """Record a claim for a group that this node already serves, and return whether a new claim was written.

    The cluster then finds the group running and leaves it here. VIPs that this node holds in a former group are taken
    over as they are. Otherwise, the cloud must deliver the VIPs that are on the interfaces to this node, and the
    group's other VIPs to no other machine, which takes up to `seconds` to find out. The other VIPs are claimed as new,
    or in a foreign cluster by the first audit of the group's resource.
    Raises ConfigError, OSError and NetdevError. Raises CloudError if a VIP's location is unknown; the cluster must then
    not be started for the group.
    """
    config = mover.config()
    group = config.group(name)
    began = mover.clock.monotonic()
    try:
        lock = mover.state.lock(name)
    except BusyError:
        return False
    with lock:
        if mover.state.has_claim(name):
            return False
        former = list(filter(None, map(mover.state.held, predecessors(config, mover.state, name))))
        claim = _inherited(mover, group, former) if former else _found(mover, config, group, seconds)
        if claim is None:
            return False
        mover.state.write_claim(claim)
        # The engine may have released a former group meanwhile, and so removed the addresses.
        if lock.released() or not all(mover.state.held(each.group) for each in former):
            mover.state.remove_claim(name)
            return False
    # Without the pin of its former group, a failback would undo the administrator's move.
    pins = load_pins(mover)
    if config.node and any(pins.get(old, Pin()).node == config.node for old in predecessors(config, mover.state, name)):
        pin_group(mover, name, config.node)
    took = round((mover.clock.monotonic() - began) * 1000)
    mover.log.decision(Operation.ADOPT.value, name, Outcome.SUCCESS.name.lower(), vips=len(claim.vips), total_ms=took)
    if len(claim.vips) < len(group.vips) and not mover.awaits_resource(name):
        mover.apply(name, mover.pace("claim_timeout", seconds))
    return True


def _inherited(mover: Mover, group: Group, former: Sequence[Claim]) -> Claim:
    """Return a claim of the VIPs that this node holds in former groups, whatever the cloud says of them."""
    since = {address: at for each in former for address, at in each.since.items()}
    vips = tuple(vip for vip in group.vips if vip.address in since)
    addresses = {vip.address for vip in vips}
    pending = {address: why for each in former for address, why in each.pending.items() if address in addresses}
    delivered = {address for each in former for address in mover.record(each.group).read().delivery.addresses}
    mover.record(group.name).store_delivery(delivered & addresses)
    return Claim(group.name, group.revision, True, vips, pending, {address: since[address] for address in addresses})


def _found(mover: Mover, config: Config, group: Group, seconds: float) -> Optional[Claim]:
    """Return a claim of the VIPs that another program has put on the interfaces, if the cloud agrees."""
    served = _on_interfaces(mover, group)
    if not served:
        return None
    located = mover.cloud(config).locate(group.vips, Deadline(mover.clock, seconds))
    unknown = sorted({place.detail for place in located.values() if place.presence is Presence.UNKNOWN})
    if unknown:
        raise CloudError(ErrorKind.RETRYABLE, f"group {group.name} is served here, but {'; '.join(unknown)}")
    new = [vip.address for vip in group.vips if vip not in served]
    presences = {place.presence for address, place in located.items() if not place.gone and address not in new}
    are_free = all(located[a].free or located[a].gone or located[a].presence is Presence.HERE for a in new)
    # The program that served the group until now may have removed the addresses during the cloud query.
    if presences != {Presence.HERE} or not are_free or _on_interfaces(mover, group) != served:
        return None
    pending = {
        v.address: Pending(Cause.MISSING, located[v.address].missing) for v in served if located[v.address].missing
    }
    since = dict.fromkeys([vip.address for vip in served], mover.clock.now())
    return Claim(group.name, group.revision, True, served, pending, since)


def forget_changed_adoptions(mover: Mover) -> None:
    """Delete a guest's claims of changed groups that have no resource yet. Their addresses are still the owner's."""
    for name in filter(mover.awaits_resource, mover.state.claimed_groups()):
        claim = mover.state.held(name)
        group = mover.group(name)
        if claim and (group is None or group.revision != claim.revision):
            mover.state.remove_claim(name)


def drop_outdated_adoption(mover: Mover, name: str, seconds: float) -> bool:
    """Release a group that an interrupted run has adopted here, if its VIPs have failed over since. Return if it did.

    The engine has released only their former group, and would find the new one on two nodes. Likewise, a
    foreign engine releases no group for which it has no resource yet. Raises ConfigError and NetdevError.
    """
    config = mover.config()
    claim = mover.state.claim(name)
    regrouped = {address for old, left in config.former_groups.items() if old != name for address in left}
    if claim is None or predecessors(config, mover.state, name):
        return False
    if config.has_foreign_engine and claim.complete and not _on_interfaces(mover, config.group(name)):
        # The claim's IDs may be obsolete: ocivip deletes the private IP and creates another.
        vips = config.group(name).vips
    elif not regrouped.isdisjoint(vip.address for vip in claim.vips):
        vips = claim.assigned()
    else:
        return False
    places = mover.cloud(config).locate(vips, Deadline(mover.clock, seconds)).values()
    have_left = bool(places) and all(
        place.presence is Presence.ELSEWHERE and place.owner and not place.maybe_stale for place in places
    )
    return have_left and mover.release(name).outcome is Outcome.SUCCESS


def adopt_services(mover: Mover, name: str) -> Iterator[str]:
    """Keep a new group's services running if this node holds the group, or else stop them and yield a line for each.

    Raises ConfigError, OSError and ProcessError.
    """
    for service in reversed(configured_services(mover.config().file, name)):
        unit = Unit(service.unit, _STOP, systemctl)
        if not unit.awaits_adoption():
            continue
        if mover.state.has_claim(name):
            unit.permit()
            continue
        problem = unit.run_verb("stop")
        if problem:
            raise ProcessError(problem)
        unit.forbid()
        yield f"{unit.name}: stopped"


def _on_interfaces(mover: Mover, group: Group) -> Tuple[Vip, ...]:
    """Return the VIPs of a group that are on their interfaces. Raises NetdevError."""
    return tuple(s.vip for s in observations(group, None, mover.netdev.read()) if s.local is Presence.HERE)

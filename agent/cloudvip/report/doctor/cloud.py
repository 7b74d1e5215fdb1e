# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the cloud or network would let this node claim the VIPs and fence its peers, and who has the VIPs now.

Status and metrics use cached results, because clouds rate-limit the calls of a whole account, and monitoring queries
every node each minute. `cloudvip doctor` itself always calls the cloud, and clears the cache when it finds a failure.
"""

import contextlib
import hashlib
import json
import sys
from typing import Iterator, List, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError
from cloudvip.base.findings import MISSING, PLAYBOOK, Finding, Level, defect, failure, ok, warning
from cloudvip.base.model import Presence
from cloudvip.base.netdev import LOOPBACK, places
from cloudvip.clouds.devices import FILE, ON, DevicePower
from cloudvip.clouds.driver import Location
from cloudvip.clouds.fencing import ANSWER_SECONDS
from cloudvip.engines.engine import NO_RESOURCE
from cloudvip.report.doctor import source_check
from cloudvip.report.doctor.node import CACHED_SECONDS, ExaminedNode
from cloudvip.report.verdict import ENGINE, WOULD_NOT, NodeVerdict

# Timeout, in seconds, for asking the cloud who has the VIPs.
_HOLDERS_SECONDS = 20.0
_HOLDER = "holder of "
_RECREATE = "run the playbook, which creates what is missing; or set the VIP absent"
_WHERE = "playbooks/status.yml shows which node should have it"
_OTHER_ADDRESS = "give that device or the VIP another address"
# Seconds for which an address on the loopback is not reported as stale after its linger has ended: the kernel removes
# it up to 5 s late, and doctor's list of addresses may be old.
_KERNEL_LATE = 5.0 + CACHED_SECONDS
_CACHE = "proof"
# Seconds for which a passed and a failed result are cached. Failures expire sooner, so that a repair shows quickly.
_PASSED = 600.0
_FAILED = 20.0
_REPAIR_DEVICE = "repair the device, or correct cloudvip_fence_device; fence_cloudvip -o status -n {} tries it"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    if not node.uses_cache:
        findings = _check_cloud(node)
        if NodeVerdict(findings).failures or node.source_checks:
            _clear_cache(node)
        yield from findings
        return
    now = _with_unknown_holders(node, list(_holders(node))) if node.locations else []
    # A fresh failure invalidates the cache. Skip the other cloud checks then, so as not to wait for a second timeout.
    if NodeVerdict(now).failures:
        _clear_cache(node)
    else:
        yield from _cached(node)
    yield from now


def _check_cloud(node: ExaminedNode) -> List[Finding]:
    node.locations = {}
    findings = [*node.driver.examine(node), *examine_devices(node), *_holders(node)]
    # If the cloud has not answered, do not wait for another timeout.
    if any(place.presence is not Presence.UNKNOWN or place.refused for place in node.locations.values()):
        findings += source_check.read(node)
    return _with_unknown_holders(node, findings)


def examine_devices(node: ExaminedNode, file: str = FILE) -> Iterator[Finding]:
    """Query each peer's fence device, without powering anything on or off. Raises ConfigError."""
    if not node.config.fence_agents:
        return
    clock = node.mover.clock
    engine = node.engine_status
    devices = DevicePower(clock, file)
    for name in (name for name in node.config.fence_agents if name != node.config.node):
        subject = "fencing of " + name
        is_member = name not in engine.unreachable
        try:
            state = devices.state(name, Deadline(clock, node.at_most(ANSWER_SECONDS)))
        except CloudError as error:
            text = f"its power cannot be read: {error}"
            remedy = _REPAIR_DEVICE.format(name)
            # A failure only if a group has a resource agent (only such groups wait for fencing) and the peer is up: a
            # node that has lost power has often lost its fence device too.
            if engine.agents and is_member:
                yield Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}it could not fence {name}: {text}", remedy)
            else:
                yield warning(subject, text, remedy)
            continue
        if state == ON:
            yield ok(subject, f"{node.config.fence_agents[name]} says that it is on")
        else:
            yield warning(
                subject, "its device says that it is off", "start it; if it runs, the device is another host's"
            )


def _with_unknown_holders(node: ExaminedNode, findings: List[Finding]) -> List[Finding]:
    """Return the findings, plus a failure if they contain none although the location of a VIP is unknown."""
    # The subnet of a detached interface may have been deleted too.
    places = filter(None, (node.locations.get(vip.address) for vip in node.attached_vips))
    unknown = [place for place in places if place.presence is Presence.UNKNOWN]
    if not unknown or NodeVerdict(findings).failures:
        return findings
    subject = "cloud" if node.config.exclusive else "network"
    remedy = f"cloudvip doctor says more; if a permission or an object is missing, {PLAYBOOK}"
    return [failure(subject, unknown[0].detail, unknown[0].remedy or remedy, temporary=True), *findings]


def _holders(node: ExaminedNode) -> Iterator[Finding]:
    """Compare the holder of each VIP according to the cloud with this node's claims."""
    locations = node.locations = node.locations or node.driver.holders(node.vips, node.at_most(_HOLDERS_SECONDS))
    for name, group in node.config.groups.items():
        claim = node.mover.state.held(name)
        claimed = {vip.address for vip in claim.assigned()} if claim else set()
        pending = set(claim.pending) - claimed if claim else set()
        for vip in group.vips:
            holder = locations[vip.address]
            subject = _HOLDER + vip.address
            is_claimed = vip.address in claimed
            problem = _location_problem(node, name, subject, holder, is_claimed)
            if problem:
                yield problem
            # claims.py reports the pending VIPs.
            elif vip.address not in pending:
                yield _compare_with_claim(node, name, subject, holder, is_claimed)


def _location_problem(
    node: ExaminedNode, group: str, subject: str, holder: Location, is_claimed: bool
) -> Optional[Finding]:
    """Return a finding if a VIP's holder is unknown, its object in the cloud is amiss, or it has a rival."""
    if holder.presence is Presence.UNKNOWN:
        text = f"cannot be read, so any other node or instance may have it: {holder.detail}"
        return warning(subject, text, "see the findings above")
    if holder.detail:
        return Finding(Level.WARNING, subject, holder.detail, holder.remedy or _RECREATE, kind=MISSING)
    if not holder.rival:
        return None
    if not holder.contested:
        remedy = _OTHER_ADDRESS
    elif is_claimed:
        remedy = f"if it lasts, on that node and not here: cloudvip release {group}"
    else:
        remedy = _WHERE
    if is_claimed or holder.owner in node.config.nodes:
        return warning(subject, holder.rival, remedy)
    # A foreign device answers for the address, and no node has the VIP yet. A claim would create an address conflict.
    return failure(subject, holder.rival, remedy)


def _compare_with_claim(node: ExaminedNode, group: str, subject: str, holder: Location, is_claimed: bool) -> Finding:
    """Return whether a VIP's known holder agrees with this node's claim, as a finding."""
    if holder.presence is Presence.HERE:
        if is_claimed:
            return ok(subject, "this node")
        if node.mover.lingering.get(group):
            return ok(subject, "this node, which has released it and goes on answering until another node takes it")
        text = "this node, which has not claimed it and does not serve it"
        return warning(subject, text, "playbooks/status.yml says whether it is pending on the holder, and why")
    owner = node.config.node_name(holder.owner)
    if not is_claimed:
        return ok(subject, owner)
    finding = warning if holder.maybe_stale else defect
    remedy = f"run: cloudvip release {group}" if _is_elsewhere(node, group) else _WHERE
    return finding(subject, f"{owner}, although this node has claimed it", f"wait a minute; if it lasts, {remedy}")


def _cached(node: ExaminedNode) -> List[Finding]:
    """Return the cloud's warnings and failures, from the cache unless it has expired or its fingerprint differs."""
    state = node.mover.state
    clock = node.mover.clock
    known = state.read(_CACHE) or {}
    if known.get("of") == _fingerprint(node) and clock.monotonic() < known["until"]:
        return [Finding(Level(level), *rest) for level, *rest in known["findings"]]
    # The warnings about who holds a VIP may not be cached, because holders change.
    lasting = (f for f in _check_cloud(node) if f.level is Level.FAILURE or not f.subject.startswith(_HOLDER))
    findings = [finding for finding in lasting if finding.level is not Level.OK]
    failed = node.source_checks or any(finding.level is Level.FAILURE for finding in findings)
    record = {
        "of": _fingerprint(node),
        "until": clock.monotonic() + (_FAILED if failed else _PASSED),
        "findings": [(f.level.value, f.subject, f.text, f.remedy, f.temporary) for f in findings],
    }
    # Ignore write errors: prerequisites.py reports an unwritable runtime directory.
    with contextlib.suppress(OSError):
        state.write(_CACHE, record)
    return findings


def _clear_cache(node: ExaminedNode) -> None:
    with contextlib.suppress(OSError):
        node.mover.state.remove(_CACHE)


def _fingerprint(node: ExaminedNode) -> str:
    # A new interpreter, configuration (which includes the agent's version) or cloud token invalidates the cache.
    basis = (sys.executable, node.config.file.values(), node.mover.state.read("token"))
    return hashlib.sha256(json.dumps(basis, sort_keys=True).encode("ascii")).hexdigest()


def _is_elsewhere(node: ExaminedNode, group: str) -> bool:
    """Return whether a release, which concerns the whole group, would take away no VIP that this node serves."""
    places = (node.locations.get(vip.address) for vip in node.config.groups[group].vips)
    return all(place and place.presence is Presence.ELSEWHERE and not place.maybe_stale for place in places)


def _stale_remedy(node: ExaminedNode, group: str) -> str:
    # Without a resource of ours, the address belongs to one of the cluster's owner.
    is_owners = any(each.kind == NO_RESOURCE and group in each.groups for each in node.engine_status.obstacles)
    if is_owners or node.mover.state.has_claim(group):
        return PLAYBOOK
    return f"cloudvip release {group}" if _is_elsewhere(node, group) else f"it may be in use here: {_WHERE}"


def examine_stale(node: ExaminedNode) -> Iterator[Finding]:
    """Report the claims and the addresses that are left over on this node."""
    config = node.config
    interfaces = node.interfaces
    names = sorted({*config.groups, *node.mover.state.claimed_groups()})
    held = [claim for claim in map(node.mover.state.claim, names) if claim]
    for claim in held:
        if claim.group not in config.groups:
            text = "is claimed by this node, but no longer configured"
            yield warning("group " + claim.group, text, PLAYBOOK)
    covered = {vip.address for claim in held for vip in claim.vips}
    lately = node.mover.clock.monotonic() - _KERNEL_LATE
    lingering = (node.mover.lingering.get(name, lately) for name in config.groups)
    on_loopback = {vip.address for linger in lingering if linger for vip in linger.vips}
    found = False
    for name, group in config.groups.items():
        for vip in (vip for vip in group.vips if vip.address not in covered):
            for interface in dict(places(interfaces, vip)):
                if interface != LOOPBACK or vip.address not in on_loopback:
                    text = (
                        f"is on {interface}, although this node is not recorded as its holder, so two nodes may "
                        "answer for it"
                    )
                    yield warning("stale " + vip.address, text, _stale_remedy(node, name))
                    found = True
    if interfaces and not found:
        yield ok("addresses", "the interfaces have no unclaimed VIP")

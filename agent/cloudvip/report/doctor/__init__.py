# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip doctor`: check every prerequisite of a takeover without moving anything, and name the remedies."""

import errno
import math
import os
from typing import Callable, Dict, Iterator, List, Optional, Sequence, Tuple

from cloudvip.base import crash, fapolicyd
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.findings import MISSING, PLAYBOOK, Finding, Level, defect, failure, ok, warning
from cloudvip.base.model import Presence
from cloudvip.base.netdev import LOOPBACK, name_of, places
from cloudvip.clouds.driver import Location
from cloudvip.core import checks
from cloudvip.core.linger import permitted, would_answer_arp
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import NO_RESOURCE, PERMANENT_KINDS
from cloudvip.engines.registry import ENGINES, engine_status, quorum
from cloudvip.report.doctor import (
    boot,
    claims,
    cloud_cache,
    coverage,
    declared,
    devices,
    elector,
    forwarding,
    generation,
    hooks,
    limits,
    links,
    own_address,
    ports,
    prerequisites,
    programs,
    router,
    routing,
    services,
    source_check,
    staying,
    vip_ports,
)
from cloudvip.report.doctor.maintenance import with_maintenance
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import CHECK, ENGINE, NO_ENGINE, UNKNOWN, WOULD_NOT, NodeVerdict

# Timeout, in seconds, for the health checks, and for asking the cloud who has the VIPs.
_SECONDS = 20.0
# Total timeout, in seconds, of the examination for status and metrics. systemd kills the metrics unit after 50 s.
_CACHED_SECONDS = 40.0
# Seconds between two rounds of `doctor --wait`.
_PAUSE = 3.0
_STARTING = "is it starting? Look again"
_HOLDER = "holder of "
_RECREATE = "run the playbook, which creates what is missing; or set the VIP absent"
_WHERE = "playbooks/status.yml shows which node should have it"
_OTHER_ADDRESS = "give that device or the VIP another address"
# Seconds for which an address on the loopback is not reported as stale after its linger has ended: the kernel removes
# it up to 5 s late, and doctor's list of addresses may be old.
_KERNEL_LATE = 5.0 + _CACHED_SECONDS


def doctor(mover: Mover, wait: float = 0.0) -> List[Finding]:
    """Run all checks and return their findings, in the order in which a person would troubleshoot.

    wait: retry for up to this many seconds while all failures are temporary. The first round has no time limit. The
    result is that of the last complete round.
    """
    deadline = Deadline(mover.clock, wait)
    began = mover.clock.monotonic()
    findings = _examine(mover, Deadline(mover.clock, math.inf))
    while _may_recover(findings):
        took = mover.clock.monotonic() - began
        if deadline.remaining() < _PAUSE + max(_PAUSE, took):
            break
        mover.clock.sleep(_PAUSE)
        began = mover.clock.monotonic()
        latest = _examine(mover, deadline)
        # Discard a round that the deadline has cut short: its findings are incomplete.
        if deadline.remaining() > 0:
            findings = latest
    return findings


def _may_recover(findings: List[Finding]) -> bool:
    # Ignore the engine's failures: a playbook that waits here for cloud permissions starts the engine only afterwards.
    failures = [f for f in findings if f.level is Level.FAILURE and f.subject != ENGINE]
    return bool(failures) and all(finding.temporary for finding in failures)


def _examine(mover: Mover, deadline: Deadline) -> List[Finding]:
    try:
        node = ExaminedNode(mover, mover.config(), deadline)
    except ConfigError as error:
        return [failure("configuration", str(error), PLAYBOOK)]
    findings, changed = examine(node).findings, own_address.changed(node)
    # On a clone, the other findings compare this machine with the original, and advise becoming like it.
    return list(own_address.examine(node)) if changed and changed.may_be_clone else findings


def local_verdict(mover: Mover, config: Config) -> NodeVerdict:
    """Return the verdict of the checks that make no call to the cloud. Raises ConfigError."""
    # The trial of the programs is costly, and finds no failures.
    skipped = (_cloud, _election, programs.examine)
    return examine(ExaminedNode(mover, config, Deadline(mover.clock, _CACHED_SECONDS)), skipped)


def examine(node: ExaminedNode, skipped: Sequence[object] = ()) -> NodeVerdict:
    """Run the checks in _STEPS and return the verdict. An exception in a step becomes a failure finding."""
    findings: List[Finding] = []
    for step in (step for step in _STEPS if step not in skipped):
        try:
            findings += step(node)
        except ConfigError as error:
            findings.append(failure("configuration", str(error), PLAYBOOK))
        except Exception as error:
            findings.append(failure("program", crash.report(error), crash.REMEDY))
    return NodeVerdict(with_maintenance(node, findings))


def cached_node(mover: Mover, config: Config, locations: Optional[Dict[str, Location]] = None) -> ExaminedNode:
    """Return an ExaminedNode for which examine() uses cached cloud checks, as status and metrics do.

    locations: the Location of each VIP by address, if the caller has just fetched them.
    """
    node = ExaminedNode(mover, config, Deadline(mover.clock, _CACHED_SECONDS))
    node.uses_cache, node.locations = True, locations or {}
    return node


def _configuration(node: ExaminedNode) -> Iterator[Finding]:
    groups, vips = len(node.config.groups), len(node.vips)
    yield ok("configuration", f"{groups} group{'s' if groups != 1 else ''}, {vips} VIP{'s' if vips != 1 else ''}")


def _engine(node: ExaminedNode) -> Iterator[Finding]:
    """Check that the engine would let this node take over."""
    found = node.engine_status = engine_status(node.mover, node.config)
    if own_address.changed(node):
        # The engine's obstacles follow from the new address, and their remedies would not help.
        return
    if not found.name:
        text = "no engine is set up yet, so this node would not take over automatically"
        yield Finding(Level.WARNING, ENGINE, text, PLAYBOOK, kind=NO_ENGINE)
    elif found.unknown:
        text = f"whether {found.name} would have this node take over is unknown: {found.unknown}"
        full = prerequisites.full_file_systems()
        is_full = bool(full) or os.strerror(errno.ENOSPC) in found.unknown
        remedy = f"the disk is full{' at ' + ', '.join(full) if full else ''}: free some space; see df -h and df -i"
        yield Finding(Level.FAILURE, ENGINE, text, remedy if is_full else _STARTING, not is_full, kind=UNKNOWN)
    for text, remedy, kind, groups in found.obstacles:
        yield Finding(
            Level.FAILURE, ENGINE, WOULD_NOT + text, remedy, kind not in PERMANENT_KINDS, kind=kind, groups=groups
        )
    if found.name and not found.unknown and not found.obstacles:
        yield ok(ENGINE, f"{found.name} would have this node take over")
    yield from found.findings


def _quorum(node: ExaminedNode) -> Iterator[Finding]:
    """Warn if the cluster would lose its quorum with one more node."""
    votes = quorum(node.config)
    if votes.text:
        yield warning("quorum", votes.text, votes.remedy) if votes.remedy else ok("quorum", votes.text)


def _election(node: ExaminedNode) -> Iterator[Finding]:
    for engine in ENGINES.values():
        yield from engine.examine(node)


def _fencing(node: ExaminedNode) -> Iterator[Finding]:
    if node.config.fence_agents:
        yield from devices.examine(node)


def _checks(node: ExaminedNode) -> Iterator[Finding]:
    try:
        configured = checks.load(node.mover.checks_file)
    except ConfigError as error:
        yield failure("health checks", str(error), PLAYBOOK)
        return
    reasons = checks.run_checks_as_user(configured, node.at_most(_SECONDS))
    node.failing_checks = reasons
    for name, reason in reasons.items():
        # Reported under ENGINE, which a run ignores at first: the engine is what bars this node, and the checked
        # service may start only after the engine.
        remedy = fapolicyd.remedy(reason) or f"cloudvip check {name}; until it passes, this node holds no group"
        yield Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}check {name} fails: {reason}", remedy, True, kind=CHECK)
    if configured and not reasons:
        yield ok("health checks", "all pass")


def _cloud(node: ExaminedNode) -> Iterator[Finding]:
    """Check that the cloud or network would let this node claim the VIPs, and report who has them now."""
    if not node.uses_cache:
        findings = _check_cloud(node)
        if NodeVerdict(findings).failures or node.source_checks:
            cloud_cache.clear(node)
        yield from findings
        return
    now = _with_unknown_holders(node, list(_holders(node))) if node.locations else []
    # A fresh failure invalidates the cache. Skip the other cloud checks then, so as not to wait for a second timeout.
    if NodeVerdict(now).failures:
        cloud_cache.clear(node)
    else:
        yield from cloud_cache.cached(node, _without_holders)
    yield from now


def _without_holders(node: ExaminedNode) -> List[Finding]:
    """Return the findings that may be cached. The warnings about who holds a VIP may not, because holders change."""
    return [f for f in _check_cloud(node) if f.level is Level.FAILURE or not f.subject.startswith(_HOLDER)]


def _check_cloud(node: ExaminedNode) -> List[Finding]:
    node.locations = {}
    findings = [*node.driver.examine(node), *_fencing(node), *_holders(node)]
    # If the cloud has not answered, do not wait for another timeout.
    if any(place.presence is not Presence.UNKNOWN or place.refused for place in node.locations.values()):
        findings += source_check.read(node)
    return _with_unknown_holders(node, findings)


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
    locations = node.locations = node.locations or node.driver.holders(node.vips, node.at_most(_SECONDS))
    for name, group in node.config.groups.items():
        claim = node.mover.state.held(name)
        claimed = {vip.address for vip in claim.assigned()} if claim else set()
        for vip in group.vips:
            holder, subject = locations[vip.address], _HOLDER + vip.address
            mine = vip.address in claimed
            if holder.presence is Presence.UNKNOWN:
                text = f"cannot be read, so any other node or instance may have it: {holder.detail}"
                yield warning(subject, text, "see the findings above")
            elif holder.detail:
                yield Finding(Level.WARNING, subject, holder.detail, holder.remedy or _RECREATE, kind=MISSING)
            elif holder.rival:
                # A foreign device answers for the address. If no node has the VIP yet, a claim would create an address
                # conflict, so that is a failure.
                finding = warning if mine or holder.owner in node.config.nodes else failure
                of_node = f"if it lasts, on that node and not here: cloudvip release {name}" if mine else _WHERE
                yield finding(subject, holder.rival, of_node if holder.contested else _OTHER_ADDRESS)
            elif claim and not mine and vip.address in claim.pending:
                # claims.py reports it.
                continue
            elif mine is (holder.presence is Presence.HERE):
                here = "this node" if mine else node.config.node_name(holder.owner)
                yield ok(subject, here)
            elif mine:
                text = f"{node.config.node_name(holder.owner)}, although this node has claimed it"
                finding = warning if holder.maybe_stale else defect
                remedy = f"run: cloudvip release {name}" if _is_elsewhere(node, name) else _WHERE
                yield finding(subject, text, f"wait a minute; if it lasts, {remedy}")
            elif node.mover.lingering.get(name):
                yield ok(subject, "this node, where it lingers until another one has claimed it")
            else:
                text = "this node, which has not claimed it and does not serve it"
                yield warning(subject, text, "playbooks/status.yml says whether it is pending on the holder, and why")


def _lingering(node: ExaminedNode) -> Iterator[Finding]:
    """Report the groups that linger here after a planned move, and the ARP settings that prevent lingering."""
    for name in node.mover.lingering.groups():
        yield ok("group " + name, "lingers after a planned move")
    vips = (vip for name, group in node.config.groups.items() for vip in permitted(node.config, name, group.vips))
    for name in sorted({vip.interface for vip in vips if would_answer_arp(node.config, vip, node.interfaces)}):
        text = (
            "answers ARP for the addresses of other interfaces, so its VIPs cannot linger and a planned move has a gap"
        )
        key = f"net.ipv4.conf.{name.replace('.', '/')}"
        remedy = f"set {key}.arp_ignore=1 and {key}.arp_announce=2 if nothing needs that, or cloudvip_linger: false"
        yield warning(name, text, remedy)


def _copies(node: ExaminedNode) -> Iterator[Finding]:
    """Report the interfaces that answer ARP for the owner's copy of a VIP, which draws clients to a standby."""
    copies = {
        name_of(node.interfaces, vip): f"{vip.address} on {name}"
        for vip in node.vips
        for name, _prefix in places(node.interfaces, vip, is_copy=True)
        if would_answer_arp(node.config, vip, node.interfaces)
    }
    for name, copy in sorted(copies.items()):
        key = f"net.ipv4.conf.{name.replace('.', '/')}"
        remedy = f"sysctl -w {key}.arp_ignore=1 {key}.arp_announce=2  # and the same in /etc/sysctl.d"
        yield warning(name, f"answers ARP for your copy of {copy}, also while another node holds the VIP", remedy)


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


def _stale(node: ExaminedNode) -> Iterator[Finding]:
    config, interfaces = node.config, node.interfaces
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
                    text = f"is on {interface}, but no claim of this node covers it"
                    yield warning("stale " + vip.address, text, _stale_remedy(node, name))
                    found = True
    if interfaces and not found:
        yield ok("addresses", "the interfaces have no unclaimed VIP")


_KERNEL = (links.examine, router.examine, router.examine_capacity, forwarding.examine, vip_ports.examine)
# The steps that detect VIPs which the node could claim but not serve. They make no call to the cloud.
SERVING = (*_KERNEL, source_check.examine)
# The order matters: a step may use results that an earlier one has stored in the ExaminedNode.
_STEPS: Tuple[Callable[[ExaminedNode], Iterator[Finding]], ...] = (
    _configuration,
    generation.examine,
    *_KERNEL,
    prerequisites.examine,
    routing.examine,
    _engine,
    declared.examine,
    programs.examine,
    boot.examine,
    ports.examine,
    router.examine_connections,
    _quorum,
    _checks,
    services.examine,
    _cloud,
    source_check.examine,
    staying.examine,
    claims.examine,
    limits.examine,
    _election,
    elector.examine,
    _lingering,
    _copies,
    _stale,
    hooks.examine,
    coverage.examine,
)

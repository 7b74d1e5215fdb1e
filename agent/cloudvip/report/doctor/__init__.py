# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip doctor`: check every prerequisite of a takeover without moving anything, and name the remedies."""

import errno
import math
import os
from typing import Callable, Dict, Iterator, List, Optional, Sequence, Tuple

from cloudvip.base import crash, fapolicyd
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.findings import PLAYBOOK, Finding, Level, defect, failure, ok, untested, warning
from cloudvip.base.netdev import name_of, places
from cloudvip.clouds.driver import Location
from cloudvip.core import checks
from cloudvip.core.linger import permitted, would_answer_arp
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import MAINTENANCE, NO_MEMBER, PERMANENT_KINDS, STANDBY
from cloudvip.engines.registry import ENGINES, engine_status, quorum
from cloudvip.report.doctor import (
    boot,
    claims,
    cloud,
    declared,
    forwarding,
    generation,
    hooks,
    links,
    ports,
    prerequisites,
    programs,
    router,
    routing,
    services,
    source_check,
    staying,
)
from cloudvip.report.doctor.node import CACHED_SECONDS, ExaminedNode
from cloudvip.report.verdict import CHECK, ENGINE, NO_ENGINE, UNKNOWN, WOULD_NOT, NodeVerdict

# Timeout, in seconds, for the health checks.
_SECONDS = 20.0
# Seconds between two rounds of `doctor --wait`.
_PAUSE = 3.0
_STARTING = "is it starting? Look again"
# The sections for which a step reports passed, failed or untested. The cloud's own section is one of them.
_EXAMINED = (
    "cloud",
    "groups",
    "former_groups",
    "generation",
    "interfaces",
    "shared_interfaces",
    "lingering",
    "router",
    "routing",
    "routed_groups",
    "services",
    "ocf_services",
    "fence_agents",
    "elector",
    "elector_tls",
    "vrrp",
    "engine_objects",
    "peer_traffic",
    "watches_health",
    "mtus",
    "foreign_engine",
)
# The sections that only name or tune something.
_DESCRIPTIVE = ("version", "format", "cluster", "node", "nodes", "neighbours", "pace", "preferred_nodes", "site")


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
    node.tries_afresh = True
    findings = examine(node).findings
    changed = links.changed_address(node)
    # On a clone, the other findings compare this machine with the original, and advise becoming like it.
    return list(links.examine_address(node)) if changed and changed.may_be_clone else findings


def local_verdict(mover: Mover, config: Config) -> NodeVerdict:
    """Return the verdict of the checks that need neither the cloud nor a copy of the network. Raises ConfigError."""
    # The trial of the programs is costly, and finds no failures.
    with_copy = (*FIREWALL, ports.examine_peers, forwarding.examine_networks)
    skipped = (cloud.examine, _election, programs.examine, *with_copy)
    return examine(ExaminedNode(mover, config, Deadline(mover.clock, CACHED_SECONDS)), skipped)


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
    return NodeVerdict(_with_maintenance(node, findings))


def _with_maintenance(node: ExaminedNode, findings: List[Finding]) -> List[Finding]:
    """Return the findings, with a maintenance failure in place of the engine's standby if the node is in maintenance.

    Adds a defect if the node still holds a group or is still in service in the engine.
    """
    period = node.mover.maintenance.in_force()
    if not period:
        return findings
    remedy = LEAVE_COMMAND + "  # add --force if all other nodes are off"
    found = [Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}this node is {period}", remedy, kind=MAINTENANCE)]
    engine = node.engine_status
    held = node.mover.state.claimed_groups()
    is_withdrawn = any(obstacle.kind in (STANDBY, NO_MEMBER) for obstacle in engine.obstacles)
    if held or not (is_withdrawn or engine.unknown):
        text = f"this node still holds {', '.join(held)}" if held else f"{engine.name} has this node in service"
        found.append(defect("maintenance", "is incomplete: " + text, f"cloudvip maintenance on; or {LEAVE_COMMAND}"))
    for finding in findings:
        if finding.kind == NO_MEMBER:
            found.append(finding._replace(remedy=LEAVE_COMMAND, temporary=False))
        elif not (finding.kind in (STANDBY, MAINTENANCE) and LEAVE_COMMAND in finding.remedy):
            found.append(finding)
    return found


def cached_node(mover: Mover, config: Config, locations: Optional[Dict[str, Location]] = None) -> ExaminedNode:
    """Return an ExaminedNode for which examine() uses cached cloud checks, as status and metrics do.

    locations: the Location of each VIP by address, if the caller has just fetched them.
    """
    node = ExaminedNode(mover, config, Deadline(mover.clock, CACHED_SECONDS))
    node.uses_cache = True
    node.locations = locations or {}
    return node


def _configuration(node: ExaminedNode) -> Iterator[Finding]:
    groups = len(node.config.groups)
    vips = len(node.vips)
    yield ok("configuration", f"{groups} group{'s' if groups != 1 else ''}, {vips} VIP{'s' if vips != 1 else ''}")


def _engine(node: ExaminedNode) -> Iterator[Finding]:
    """Check that the engine would let this node take over."""
    found = node.engine_status = engine_status(node.mover, node.config)
    if links.changed_address(node):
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


def _checks(node: ExaminedNode) -> Iterator[Finding]:
    try:
        configured = checks.load(node.mover.checks_file)
    except ConfigError as error:
        yield failure("health checks", str(error), PLAYBOOK)
        return
    reasons = checks.run_checks_as_user(configured, node.at_most(_SECONDS))
    node.failing_checks = reasons
    for check in (each for each in configured if each.name in reasons):
        name = check.name
        groups = (check.group,) if check.group else ()
        text = f"{WOULD_NOT}check {name}{f' of group {check.group}' if groups else ''} fails: {reasons[name]}"
        barred = "cannot hold that group" if groups else "holds no group"
        remedy = fapolicyd.remedy(reasons[name]) or f"cloudvip check {name}; until it passes, this node {barred}"
        # Reported under ENGINE, which a run ignores at first: the engine is what bars this node, and the checked
        # service may start only after the engine.
        yield Finding(Level.FAILURE, ENGINE, text, remedy, True, kind=CHECK, groups=groups)
    if configured and not reasons:
        yield ok("health checks", "all pass")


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


def _coverage(node: ExaminedNode) -> Iterator[Finding]:
    """Report the sections of the configuration that no step tests, so that a new feature starts as untested."""
    for name in sorted(set(node.config.file.names()) - {node.config.cloud, *_EXAMINED, *_DESCRIPTIVE}):
        yield untested(name, f"nothing tests the setting {name}", "run a drill")


_KERNEL = (links.examine, router.examine, router.examine_capacity, forwarding.examine)
# The quick steps that detect VIPs which the node could claim but not serve. They make no call to the cloud.
SERVING = (*_KERNEL, source_check.examine)
# The steps that try the VIPs' ports and each pair of routed interfaces in a copy of the network.
FIREWALL = (forwarding.examine_interfaces, ports.examine_clients)
# The order matters: a step may use results that an earlier one has stored in the ExaminedNode.
_STEPS: Tuple[Callable[[ExaminedNode], Iterator[Finding]], ...] = (
    _configuration,
    generation.examine,
    *_KERNEL,
    *FIREWALL,
    prerequisites.examine,
    routing.examine,
    _engine,
    declared.examine,
    programs.examine,
    boot.examine,
    ports.examine_peers,
    forwarding.examine_networks,
    router.examine_connections,
    _quorum,
    _checks,
    services.examine,
    cloud.examine,
    source_check.examine,
    staying.examine,
    claims.examine,
    claims.examine_limits,
    _election,
    boot.examine_elector,
    _lingering,
    _copies,
    cloud.examine_stale,
    hooks.examine,
    _coverage,
)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that each group's services run if this node is the holder, and could be started if it is a standby."""

import os
from typing import Iterator, List, NamedTuple, Optional

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import DEFECT, FAILED_BEFORE, Finding, Level, defect, failure, ok, untested, warning
from cloudvip.base.systemd import RUNNING
from cloudvip.core.checks import TIMED_OUT
from cloudvip.core.evidence import OF_SERVICE, TO_CLEAR, Evidence
from cloudvip.core.mover import Mover
from cloudvip.core.service_test import INCONCLUSIVE, TEST_SECONDS, ServiceTest, run_tests
from cloudvip.core.service_watch import PROVEN_UPTIME, is_unproved
from cloudvip.core.services import Service, all_services, service_states
from cloudvip.report.doctor.claims import date_of
from cloudvip.report.doctor.disks import disk_problems
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.service_files import MAX_FILES, MAX_MEGABYTES, listed_fingerprints, unit_fingerprints
from cloudvip.report.doctor.service_labels import label_problem
from cloudvip.report.doctor.unit_file import UnitFile
from cloudvip.report.verdict import BROKEN, ENGINE, WOULD_NOT

_AGENT = "/usr/lib/{}/resource.d/{}/{}"


class _Placed(NamedTuple):
    """A service with its group. earlier: the services that start before it. is_held: this node serves the group."""

    service: Service
    group: str
    earlier: List[Service]
    is_held: bool
    state: str


def examine(node: ExaminedNode) -> Iterator[Finding]:
    services = list(_placed(node))
    commands = node.config.site.get("tests", {})
    yield from _examine_disks(node, services)
    tests = {s.service.unit: _test(node, s, commands[s.service.unit]) for s in services if s.service.unit in commands}
    failing = run_tests(tests, node.at_most(TEST_SECONDS))
    for placed in services:
        name = placed.service.unit
        try:
            yield from _examine(node, placed, failing.get(name, ""))
        except (process.ProcessError, OSError) as error:
            yield untested("service " + name, f"{name} cannot be examined", str(error))


def failed_services(mover: Mover, config: Config, group: str) -> List[str]:
    """Return the essential services of a group whose last start on this node has failed. Raises ConfigError."""
    starts = {s.unit: mover.evidence(OF_SERVICE + s.unit) for s in all_services(config.file, group) if s.essential}
    return [name for name, evidence in starts.items() if evidence and evidence.problem]


def _placed(node: ExaminedNode) -> Iterator[_Placed]:
    for group in node.config.groups:
        states = service_states(node.config.file, group)
        services = all_services(node.config.file, group)
        is_held = bool(node.mover.state.held(group))
        for index, service in enumerate(services):
            state = states.get(service.unit, "active" if is_held else "inactive")
            yield _Placed(service, group, services[:index], is_held, state)


def _examine_disks(node: ExaminedNode, services: List[_Placed]) -> Iterator[Finding]:
    """Report the disks' problems, and remove the services that cannot be examined further from `services`."""
    for placed in list(services):
        name = placed.service.unit
        disk = placed.service.disk
        if not disk or placed not in services:
            continue
        try:
            for text, remedy in disk_problems(node, name, disk, placed.earlier, placed.is_held):
                yield _obstacle(placed, text, remedy)
                # A look at the later services' files could hang on the disk, or trigger its automount.
                later = [each for each in services if placed.service in each.earlier] if disk.own_mount() else []
                services[:] = [each for each in services if each not in (placed, *later)]
        except process.ProcessError as error:
            yield untested("service " + name, f"the disk of {name} cannot be examined", str(error))


def _test(node: ExaminedNode, placed: _Placed, command: str) -> ServiceTest:
    addresses = [vip.address for vip in node.config.groups[placed.group].vips]
    disks = [each.disk for each in placed.earlier if each.disk]
    return ServiceTest(command) if placed.is_held else ServiceTest(command, addresses, disks)


def _examine(node: ExaminedNode, placed: _Placed, failed_test: str) -> Iterator[Finding]:
    service = placed.service
    state = placed.state
    name = service.unit
    subject = "service " + service.unit
    if not (placed.is_held or state in (*RUNNING, "inactive", "failed")):
        yield _unavailable(name, state)._replace(groups=(placed.group,))
        return
    unit = None if service.agent else UnitFile(name)
    changed = _record_files(node, service, unit)
    if node.units[name]["listed_files"] is None:
        text = f"its `files` are not compared: they exceed {MAX_FILES} files or {MAX_MEGABYTES} MB"
        yield defect(subject, text, "list only its configuration and its certificates")
    if state in ("inactive", "failed") and not placed.is_held:
        yield _on_standby(node, placed, unit, changed, failed_test)
    elif state in RUNNING:
        if is_unproved(node.mover.state, name):
            yield defect(subject, f"has not yet stayed up for {PROVEN_UPTIME} s", f"wait; journalctl -u {name}")
        elif unit:
            yield ok(subject, "active")
        if failed_test:
            yield warning("test of " + name, failed_test, "repair that before the service has to start here again")
    else:
        limit = "; the group waits for this start until its TimeoutStartSec" * (state == "activating")
        yield defect(subject, f"{state}, although this node serves {placed.group}{limit}", f"journalctl -u {name}")
    if unit:
        yield from _labels(node, placed, unit)


def _labels(node: ExaminedNode, placed: _Placed, unit: UnitFile) -> Iterator[Finding]:
    name = placed.service.unit
    recorded = node.units[name]
    problem = label_problem(name, unit, [*recorded["files"], *(recorded["listed_files"] or ())])
    if problem and problem.is_certain and not placed.is_held:
        yield _obstacle(placed, problem.text, problem.remedy)
    elif problem:
        yield defect("service " + name, problem.text, problem.remedy)


def _unavailable(name: str, state: str) -> Finding:
    if state.startswith((*RUNNING, "activating", "deactivating", "unknown")):
        return failure("service " + name, state, f"wait for it; systemctl status {name}", temporary=True)
    remedy = f"systemctl unmask {name}" if state == "masked" else "install it, as on the other nodes"
    return failure("service " + name, f"cannot run here: {state}", remedy)


def _obstacle(placed: _Placed, text: str, remedy: str) -> Finding:
    subject = "service " + placed.service.unit
    if not placed.service.essential:
        return defect(subject, text, remedy)
    # Reported under ENGINE, so that a run still updates all nodes before it fails for this one.
    return Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}{subject} {text}", remedy, kind=BROKEN, groups=(placed.group,))


def _on_standby(
    node: ExaminedNode, placed: _Placed, unit: Optional[UnitFile], changed: List[str], failed_test: str
) -> Finding:
    """Return the strongest evidence for or against the start of a service that does not run on this node.

    unit: None for a resource agent. changed: what has changed since the service last started here.
    failed_test: the problem that the service's test has reported, if any.
    """
    service = placed.service
    name = service.unit
    subject = "service " + name
    evidence = node.mover.evidence(OF_SERVICE + name)
    lacking = _lacking_agent(service) if unit is None else list(dict.fromkeys(unit.lacking()))
    lacking = [each for each in lacking if not _is_on_disk(each, placed.earlier)]
    problem = _certain_problem(placed, lacking, failed_test)
    if problem:
        return _obstacle(placed, problem, "set the service up as on the other nodes")
    earlier_failure = _earlier_failure(placed, unit, evidence)
    if earlier_failure:
        return earlier_failure
    if failed_test.startswith(TIMED_OUT):
        return untested(subject, f"the test of {name} gives {failed_test}", "run it by hand")
    if lacking:
        return untested(subject, f"{name} lacks {', '.join(lacking)}", "install that, unless the start provides it")
    if name in node.config.site.get("tests", {}) and not failed_test:
        return ok(subject, "passes its test")
    if evidence and not changed:
        node.starts[name] = date_of(evidence.at)
        return ok(subject, f"has last started here on {date_of(evidence.at)}")
    if failed_test:
        return untested(subject, f"the test of {name} gives {failed_test}", "run a drill")
    text = f"{name} has not started with the present {changed[0]}" if evidence else f"{name} has never started"
    return untested(subject, text, "run a drill" if service.disk else "give it a `test`, or run a drill")


def _certain_problem(placed: _Placed, lacking: List[str], failed_test: str) -> str:
    """Return why a service would certainly not start on this node, or an empty string."""
    certain = [each for each in lacking if not _may_appear(each, placed.earlier)]
    if certain:
        return f"lacks {', '.join(certain)}"
    if failed_test and not failed_test.startswith((TIMED_OUT, INCONCLUSIVE)):
        return f"fails its test: {failed_test}"
    return ""


def _earlier_failure(placed: _Placed, unit: Optional[UnitFile], evidence: Optional[Evidence]) -> Optional[Finding]:
    """Return a warning if the service's last run on this node has failed, by our record or else by systemd's."""
    name = placed.service.unit
    subject = "service " + name
    kind = FAILED_BEFORE if placed.service.essential else DEFECT
    if evidence and evidence.problem:
        text = f"has failed here on {date_of(evidence.at)}: {evidence.problem}"
        return Finding(Level.WARNING, subject, text, f"repair it; then {TO_CLEAR}", kind=kind)
    was_terminated = unit is not None and unit.was_terminated
    if placed.state == "failed" and not evidence and not was_terminated:
        remedy = f"repair it (journalctl -u {name}); then {TO_CLEAR}"
        return Finding(Level.WARNING, subject, "is in the state failed", remedy, kind=kind)
    return None


def _record_files(node: ExaminedNode, service: Service, unit: Optional[UnitFile]) -> List[str]:
    """Store the fingerprints of a service's files for the status, and return those that are newer than its start."""
    name = service.unit
    site = node.config.site
    evidence = node.mover.evidence(OF_SERVICE + service.unit)
    files = unit_fingerprints(unit.paths if unit else (), site.get("tests", {}).get(name, ""))
    listed = listed_fingerprints(site.get("files", {}).get(name, ()))
    started = evidence.at if evidence else 0.0
    node.units[name] = {"files": files, "listed_files": listed, "started_at": started, "essential": service.essential}
    return [path for path, (digest, at) in {**files, **(listed or {})}.items() if digest and at > started]


def _is_on_disk(lacking: str, earlier: List[Service]) -> bool:
    # systemd knows the unit of a mount point only while that is mounted.
    return any(each.disk and (each.disk.contains(lacking) or ".mount (not-found)" in lacking) for each in earlier)


def _may_appear(lacking: str, earlier: List[Service]) -> bool:
    """Return whether an earlier service other than a disk, or the unit itself, may create a path."""
    installed = ("/usr/", "/bin/", "/sbin/", "/lib/", *(["/etc/"] if all(each.disk for each in earlier) else []))
    return lacking.startswith("/") and not lacking.startswith(installed)


def _lacking_agent(service: Service) -> List[str]:
    path = _AGENT.format(*service.agent.split(":"))
    return [] if os.access(path, os.X_OK) else [path]

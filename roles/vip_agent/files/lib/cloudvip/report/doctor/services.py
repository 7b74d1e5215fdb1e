# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that each group's services run if this node is the holder, and could be started if it is a standby."""

import os
from typing import Iterator, List

from cloudvip.base import process
from cloudvip.base.findings import DEFECT, FAILED_BEFORE, Finding, Level, defect, failure, ok, untested, warning
from cloudvip.base.systemd import RUNNING
from cloudvip.core.checks import TIMED_OUT
from cloudvip.core.evidence import OF_SERVICE, TO_CLEAR
from cloudvip.core.service_test import TEST_SECONDS, run_tests
from cloudvip.core.services import Service, all_services, service_states
from cloudvip.report.doctor.claims import date_of
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.service_files import fingerprints
from cloudvip.report.doctor.unit_file import UnitFile
from cloudvip.report.verdict import BROKEN, ENGINE, WOULD_NOT

_AGENT = "/usr/lib/{}/resource.d/{}/{}"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report each service as passed, failed or untested."""
    failing = run_tests(node.config.site.get("tests", {}), node.at_most(TEST_SECONDS))
    for group in node.config.groups:
        states, claim = service_states(node.config.file, group), node.mover.state.claim(group)
        is_held = bool(claim and claim.complete)
        for service in all_services(node.config.file, group):
            name, subject = service.unit, "service " + service.unit
            state = states.get(name, "active" if is_held else "inactive")
            try:
                if state in ("inactive", "failed") and not is_held:
                    yield from _on_standby(node, group, service, state, failing.get(name, ""))
                elif state in RUNNING:
                    yield from _running(node, service, failing.get(name, ""))
                elif is_held:
                    finding = defect if state == "failed" else warning
                    yield finding(subject, f"{state}, although this node serves {group}", f"journalctl -u {name}")
                elif state in ("activating", "deactivating") or state.startswith("unknown"):
                    yield failure(subject, state, f"wait for it; systemctl status {name}", temporary=True)
                else:
                    remedy = f"systemctl unmask {name}" if state == "masked" else "install it, as on the other nodes"
                    yield failure(subject, f"cannot run here: {state}", remedy)
            except process.ProcessError as error:
                yield untested(subject, f"{name} cannot be examined", str(error))


def _running(node: ExaminedNode, service: Service, failed_test: str) -> Iterator[Finding]:
    if not service.agent:
        _record_files(node, service.unit, UnitFile(service.unit), 0.0)
        yield ok("service " + service.unit, "active")
    if failed_test:
        yield warning("test of " + service.unit, failed_test, "repair that before the service has to start here again")


def _on_standby(node: ExaminedNode, group: str, service: Service, state: str, failed_test: str) -> Iterator[Finding]:
    name, subject, evidence = service.unit, "service " + service.unit, node.mover.evidence(OF_SERVICE + service.unit)
    unit = None if service.agent else UnitFile(name)
    lacking = _lacking_agent(service) if unit is None else list(dict.fromkeys(unit.lacking()))
    changed = _record_files(node, name, unit, evidence.at if evidence else 0.0) if unit else []
    services = all_services(node.config.file, group)
    has_disk = bool(unit and services[0].agent)
    certain = [each for each in lacking if not _may_appear(each, has_disk, service == services[0])]
    kind = FAILED_BEFORE if service.essential else DEFECT
    if certain or (failed_test and not failed_test.startswith(TIMED_OUT)):
        text = f"lacks {', '.join(certain)}" if certain else f"fails its test: {failed_test}"
        remedy = "set the service up as on the other nodes"
        # Reported under ENGINE, so that a run still updates all nodes before it fails for this one.
        fatal = Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}{subject} {text}", remedy, kind=BROKEN, groups=(group,))
        yield fatal if service.essential else defect(subject, text, remedy)
    elif evidence and evidence.problem:
        text = f"has failed here on {date_of(evidence)}: {evidence.problem}"
        yield Finding(Level.WARNING, subject, text, f"repair it; then {TO_CLEAR}", kind=kind)
    elif state == "failed" and not (unit and unit.was_terminated):
        remedy = f"repair it (journalctl -u {name}); then {TO_CLEAR}"
        yield Finding(Level.WARNING, subject, "is in the state failed", remedy, kind=kind)
    elif failed_test:
        yield untested(subject, f"the test of {name} gives {failed_test}", "run it by hand")
    elif unit and unit.restarts > 1:
        yield untested(subject, f"{name} has crashed {unit.restarts} times in its last run", "run a drill")
    elif name in node.config.site.get("tests", {}) and (has_disk or not lacking):
        yield ok(subject, "passes its test")
    elif lacking and not has_disk:
        yield untested(subject, f"{name} lacks {', '.join(lacking)}", "install that, unless the start provides it")
    elif evidence and not changed:
        node.starts[name] = date_of(evidence)
        yield ok(subject, f"has last started here on {date_of(evidence)}")
    else:
        text = f"{name} has not started with the present {changed[0]}" if evidence else f"{name} has never started"
        yield untested(subject, text, "give it a `test`, or run a drill")


def _record_files(node: ExaminedNode, name: str, unit: UnitFile, started: float) -> List[str]:
    """Store the fingerprints of a service's files for the status, and return those that are newer than its start."""
    files = fingerprints(name, unit.paths, node.config.site.get("tests", {}).get(name, ""))
    node.units[name] = {"files": files, "started_at": started}
    return [path for path, (_digest, changed_at) in files.items() if changed_at > started]


def _may_appear(lacking: str, has_disk: bool, is_first: bool) -> bool:
    """Return whether a takeover may provide something: by a shared disk, an earlier service, or the unit itself."""
    installed = ("/usr/", "/bin/", "/sbin/", "/lib/", *(["/etc/"] if is_first else []))
    return has_disk or (lacking.startswith("/") and not lacking.startswith(installed))


def _lacking_agent(service: Service) -> List[str]:
    path = _AGENT.format(*service.agent.split(":"))
    return [] if os.access(path, os.X_OK) else [path]

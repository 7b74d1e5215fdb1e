# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Review the nodes' trial runs of health checks, and refuse checks that would prevent a failover.

The package `cloudvip_check_trial` runs on each node and returns a report. `reports` maps node names to these.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._base.types import Model
from .._engines import engine_of
from .._model.checks import as_service_check, process_remedy
from .._model.services import disk_of
from .shipping import archive

Reports = Mapping[str, Mapping[str, Any]]

_MODULES = (
    *(f"cloudvip/base/{name}" for name in ("__init__", "arguments", "clock", "config", "crash", "model")),
    *(f"cloudvip/base/{name}" for name in ("fapolicyd", "log", "migrations", "process", "state", "systemd")),
    "cloudvip/__init__",
    *(f"cloudvip/core/{name}" for name in ("__init__", "automounts", "checks", "disks")),
    *(f"cloudvip/core/{name}" for name in ("service_check", "service_test")),
    *(f"cloudvip_check_trial/{name}" for name in ("__init__", "dependencies", "script_permissions", "trial")),
)
SERVICE_CHECK = "/etc/cloudvip/check-{}.service.json"
_REMEDY = (
    "Move it from cloudvip_checks to the service in cloudvip_services, where it counts only while the service runs"
)


@dataclass
class CheckReview:
    """The conclusions from the nodes' trial reports.

    :param pending: whether a service has a check that is not yet installed on every node
    :param outdated: the files of service checks to delete, because they may keep their service from starting, or
        because they passed under another engine
    :param files: the files of service checks that have passed and are to be installed, for the module `files`
    """

    refusals: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    pending: bool = False
    outdated: list[str] = field(default_factory=list)
    files: list[dict[str, str]] = field(default_factory=list)


def packed_code() -> str:
    """Return the modules of the agent that the trial needs, so that it runs before the installation."""
    return archive(_MODULES)


def request(model: Model) -> dict[str, Any]:
    """Return the input of a node's trial: the health checks, the user who runs them, and the services."""
    addresses = {group["name"]: [vip["address"] for vip in group["vips"]] for group in model.get("groups", ())}
    services = model.get("services", ())
    return {
        "user": engine_of(model).check_user,
        "checks": list(model.get("checks", ())),
        "tests": {
            service["unit"] or service["name"]: {
                "command": service["test"],
                "addresses": addresses.get(service["group"], []),
                "disks": [disk_of(s) for s in services[:index] if disk_of(s) and s["group"] == service["group"]],
            }
            for index, service in enumerate(services)
            if "test" in service
        },
        "disks": {service["name"]: disk for service in services if (disk := disk_of(service))},
        "services": [
            {
                "unit": unit,
                "group": service["group"],
                "addresses": addresses.get(service["group"], []),
                "check": _own_check(model, service),
            }
            for unit, service in _units(model).items()
        ],
    }


def _units(model: Model) -> dict[str, Mapping[str, Any]]:
    return {service["unit"]: service for service in model.get("services", ()) if service["unit"]}


def _own_check(model: Model, service: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return a service's check with the engine's name, because engines run checks with different privileges."""
    check = service.get("check")
    return {"name": service["name"], "engine": model.get("engine"), **check} if check else None


def review_before_run(model: Model, reports: Reports) -> CheckReview:
    """Review the trial that runs all checks before the run has changed anything."""
    review = CheckReview(refusals=[*_unsafe(model, reports), *_locked_out(reports), *_other_mounters(reports)])
    if review.refusals:
        return review
    for check in model.get("checks", ()):
        refusal = _needs_holder_refusal(model, check, reports) or _failure(model, check, reports)
        review.refusals += [refusal] if refusal else []
    review.refusals = review.refusals or list(
        dict.fromkeys(each for group in model["groups"] for each in _too_few_nodes(model, group["name"], reports))
    )
    review.warnings = [
        f"cloudvip_checks: {check['name']} fails on {node}: {why}. {node} cannot hold "
        f"{'group ' + check['group'] if 'group' in check else 'a group'} until it passes."
        for check in model.get("checks", ())
        for node, why in _new_failures(check, reports).items()
    ]
    tried = {unit for report in reports.values() for unit in report["tried"]}
    pending = {unit for report in reports.values() for unit in report["pending"]}
    review.refusals += [
        f"{_fails(model, unit, node, why)} The cluster would restart the service and move its VIPs. Correct the check."
        for node, report in reports.items()
        for unit, why in report["tried"].items()
        if why
    ]
    review.refusals += _failed_tests(model, reports)
    review.pending = bool(pending)
    outdated = {unit for unit in pending - tried if all(unit in report["pending"] for report in reports.values())}
    outdated.update(unit for report in reports.values() for unit in report["of_other_engine"])
    review.outdated = [SERVICE_CHECK.format(unit) for unit in sorted(outdated)]
    return review


def review_without_services(model: Model, reports: Reports) -> CheckReview:
    """Refuse health checks that fail once a standby has stopped the services that are to run only on the holder."""
    review = CheckReview()
    for check in model.get("checks", ()):
        node = next((node for node, report in reports.items() if check["name"] in report["broken"]), None)
        if node:
            stopped = reports[node]["stopped"]
            service = _units(model)[stopped[0]] if len(stopped) == 1 else None
            review.refusals.append(
                f"cloudvip_checks: {check['name']} fails on {node} without {' and '.join(stopped)}, which "
                f"cloudvip_services runs only beside the VIPs: {reports[node]['broken'][check['name']]}. Expected a "
                f"check that a standby passes, or no node could take over. What was stopped for this trial runs again. "
                f"{_REMEDY}: {as_service_check(check, service)}"
            )
    return review


def review_by_engine(model: Model, reports: Reports) -> CheckReview:
    """Review the services' checks after the engine has run each on the node where its service runs."""
    review = CheckReview()
    for unit, service in _units(model).items():
        check = _own_check(model, service)
        if not check:
            continue
        results = {node: report["tried"][unit] for node, report in reports.items() if unit in report["tried"]}
        problems = [_fails(model, unit, node, why) for node, why in results.items() if why]
        if not results:
            problems = [f"cloudvip_services: no node serves {service['group']}, where {service['name']} is to run."]
        review.refusals += [
            f"{problem} The run has not put this check into force. Correct the check or the service (journalctl -u "
            f"{unit}), and run the playbook again."
            for problem in problems
        ]
        content = json.dumps(check, indent=4, sort_keys=True) + "\n"
        review.files.append({"path": SERVICE_CHECK.format(unit), "content": content, "mode": "0600"})
    return review


def _failed_tests(model: Model, reports: Reports) -> Iterator[str]:
    """Refuse a new `test` that no standby passes. If only a joining node lacks it, the verdict reports its failure."""
    for service in (each for each in model.get("services", ()) if "test" in each):
        name = service["unit"] or service["name"]
        standbys = [node for node, report in reports.items() if service["group"] not in report["serves"]] or [*reports]
        if all(name in each["tests"] for each in reports.values()) and all(reports[n]["tests"][name] for n in standbys):
            yield from (
                f"cloudvip_services: the test of {service['name']} fails on {node}: {reports[node]['tests'][name]}. "
                "Expected a test that a standby passes. Repair the service there, or correct the test."
                for node in standbys
            )


def _fails(model: Model, unit: str, node: str, why: str) -> str:
    return f"cloudvip_services: the check of {_units(model)[unit]['name']} fails on {node}: {why}."


def _new_failures(check: Mapping[str, Any], reports: Reports) -> dict[str, str]:
    """Return why a check fails, for each node on which it is new."""
    name = check["name"]
    return {
        n: each["failing"][name] for n, each in reports.items() if name in {*each["failing"]} & {*each["new_checks"]}
    }


def _unsafe(model: Model, reports: Reports) -> Iterator[str]:
    for node, report in reports.items():
        found = {f"cloudvip_checks: root runs the script of {name}": why for name, why in report["unsafe"].items()}
        for unit, why in report["unsafe_services"].items():
            found[f"cloudvip_services: root runs the script that checks {_units(model)[unit]['name']}"] = why
        for name, why in report.get("unsafe_tests", {}).items():
            found[f"cloudvip_services: root runs the test of {name}"] = why
        for subject, why in found.items():
            yield (
                f"{subject}, and on {node} {why}: expected a path that only root may change, because whoever may "
                "change it can become root. Use chown root and chmod go-w, or move the script to /usr/local/sbin."
            )


def _other_mounters(reports: Reports) -> Iterator[str]:
    for node, report in reports.items():
        yield from (
            f"cloudvip_services: on {node}, {', '.join(starters)} would mount the disk of {name}: expected that only "
            "the cluster mounts it, because two mounts destroy a file system. Comment out the disk's fstab entry "
            "(also one with noauto) or autofs entry, or move its mount unit away, and run systemctl daemon-reload."
            for name, starters in report.get("mounted_by", {}).items()
            if starters
        )


def _locked_out(reports: Reports) -> Iterator[str]:
    for node, report in reports.items():
        if report["locked_out"] and report["new_checks"]:
            yield f"cloudvip_checks: keepalived would find every check failed, because on {node} {report['locked_out']}"


def _needs_holder_refusal(model: Model, check: Mapping[str, Any], reports: Reports) -> str:
    """Return a refusal if a check passes only because of a VIP or a service that a standby will not have."""
    name = check["name"]
    units = _units(model)
    vips = {ipaddress.ip_address(vip["address"]) for group in model["groups"] for vip in group["vips"]}
    for node, report in reports.items():
        is_new = name in report["new_checks"]
        targets = [address.partition("%")[0] for address in report["addresses"].get(name, [])]
        if is_new and targets and all(ipaddress.ip_address(address) in vips for address in targets):
            return (
                f"cloudvip_checks: {name} asks the VIP {targets[0]}: expected an address of the node itself, such as "
                "127.0.0.1. When the holder is lost, the check fails on all nodes, and none takes over. The check of "
                f"a service in cloudvip_services may ask a VIP: {as_service_check(check, None)}"
            )
        answering = set(report["answered_by"].get(name, []))
        if answering and answering <= set(units) and (is_new or answering & set(report["new_units"])):
            service = units[min(answering)]
            return (
                f"cloudvip_checks: {name} passes on {node} only because {service['unit']} runs there, which "
                f"cloudvip_services runs only beside the VIPs ({service['name']}): expected a check that a standby "
                f"passes, or no node could take over. {_REMEDY}: {as_service_check(check, service)}"
            )
    return ""


def _served(model: Model, group: str | None, report: Mapping[str, Any]) -> list[str]:
    """Return the groups that a node serves, and that are `group` or have VIPs of it until the run; all for None."""
    vips = {vip["address"] for each in model["groups"] if each["name"] == group for vip in each["vips"]}
    return [name for name in report["serves"] if group in (None, name) or vips & {*report["claims"].get(name, ())}]


def _endangered(model: Model, check: Mapping[str, Any], report: Mapping[str, Any]) -> list[str]:
    """Return the groups that a node would release because of this run, if the check fails there."""
    name = check["name"]
    group = check.get("group")
    if name not in report["new_checks"]:
        # Only the VIPs that join its group are new to the check.
        return [each for each in _served(model, group, report) if group not in (None, each)]
    # A changed check also counts for its former groups, until keepalived has reloaded its configuration.
    former = report["installed_groups"].get(name, group)
    return sorted({*_served(model, group, report), *_served(model, former, report)})


def _failure(model: Model, check: Mapping[str, Any], reports: Reports) -> str:
    """Return a refusal if a check fails on a holder of VIPs for which it is new."""
    name = check["name"]
    lost = {node: _endangered(model, check, report) for node, report in reports.items() if name in report["failing"]}
    holders = [node for node in lost if lost[node]]
    if not holders:
        return ""
    fails = "\n".join(f"cloudvip_checks: {name} fails on {node}: {reports[node]['failing'][name]}" for node in holders)
    return (
        f"{fails}\n{holders[0]} serves {', '.join(lost[holders[0]])} and would release it. Start the checked service "
        f"there, or correct the check; then run the playbook again.{_hint(model, check)}"
    )


def _too_few_nodes(model: Model, group: str, reports: Reports) -> Iterator[str]:
    """Yield refusals if the new checks of a group pass on no node, or only on its holder."""
    checks = [check for check in model.get("checks", ()) if check.get("group") in (None, group)]
    passing = [node for node in reports if not any(node in _new_failures(check, reports) for check in checks)]
    is_only_holder = len(passing) == 1 and _served(model, group, reports[passing[0]])
    for check in checks:
        name = check["name"]
        failures = _new_failures(check, reports)
        where = "; on ".join(f"{node}: {why}" for node, why in failures.items())
        if failures and not passing:
            yield (
                f"cloudvip_checks: {name} fails on {'every node, on ' * (len(failures) == len(reports))}{where}. "
                "Expected a node that passes all checks, because no node gets the VIPs otherwise. Start what it "
                "checks, or correct it. If that needs the VIP first, as kubeadm does: run the playbook without this "
                "check, set the program up on the holder and then on the other nodes, and add the check in a second "
                f"run.{_hint(model, check)}"
            )
        # If the holder has this check already, it fails only on a joining node, and the cluster loses no standby.
        elif failures and is_only_holder and name in reports[passing[0]]["new_checks"]:
            yield (
                f"cloudvip_checks: {name} passes on {passing[0]}, which serves the VIPs, and fails on {where}. "
                "Expected a standby that passes all checks, or no node could take over. "
                f"If a standby is sick, repair it first.{_hint(model, check, always=True)}"
            )


def _hint(model: Model, check: Mapping[str, Any], always: bool = False) -> str:
    """Return advice that shows how to rewrite a node's health check: with another type, or as a service's check."""
    # keepalived's user may not signal other users' processes, so `killall -0` fails although the program runs.
    remedy = process_remedy(check.get("command"))
    advice = remedy and f" {remedy}."
    units = [each for each in _units(model).values() if check.get("group") in (None, each["group"])]
    if not units and not always:
        return advice
    entry = as_service_check(check, units[0] if len(units) == 1 else None)
    return f"{advice} Does it check a service that runs only beside the VIPs? {_REMEDY}: {entry}"

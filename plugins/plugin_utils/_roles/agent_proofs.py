# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The checks with which the role `vip_agent` tests a change before and after applying it. Each may raise RefusalError.

The parameter `registered` is the name of the variable in which each node has registered the previous task's result.
"""

from __future__ import annotations

import json
from typing import Any

from .._agent import check_trial, trial
from .._agent.network import has_leftovers
from .._base.action import Action
from .._base.problems import RefusalError
from .._base.sealing import unsealed
from .._base.types import Model
from .._clouds.command import SCRIPT
from .._reports import takeover
from .._reports.nodes import doctor_awaited, doctor_report, vip_unsettled
from .._reports.status import DOCTOR, STATUS
from .._reports.verdict import split_groups
from .drift import rendered
from .files import sources
from .role import Result

_PROGRAM = "/usr/sbin/cloudvip"
# The polling interval, in seconds.
_PAUSE = 2


def try_program(
    task: Action, *, program: dict[str, str], files: list[dict[str, Any]], drift: dict[str, Any], timeout: int
) -> Result:
    """Test a new agent and configuration in a temporary directory, beside the active ones. Fail if they do not work."""
    if not trial.INTERPRETER.fullmatch(program["python"]):
        raise RefusalError(
            f"vip_agent_python = {program['python']!r}: expected an absolute path without spaces, such as "
            "/usr/bin/python3. Nothing was switched."
        )
    files = rendered(files, task.render).files
    is_new = program["path"] in drift["paths"]
    differs = is_new or any(file["path"] in drift["paths"] for file in files)
    # On a new node, doctor finds the same failures before the engine starts, but cannot test the user's script.
    is_left_to_doctor = trial.ACTIVE_CONFIG in drift["missing"] and not any(file["path"] == SCRIPT for file in files)
    # Skip the test in check mode, because the cloud resources in the new configuration may not exist yet.
    if task.check_mode or not differs or is_left_to_doctor:
        return {"tried": False}
    _run_trial(task, files, program if is_new else None, program["python"], timeout)
    return {"tried": True}


def try_configuration(task: Action, *, python: str, files: list[dict[str, Any]], timeout: int) -> Result:
    """Test a new configuration with the installed agent, and fail if it does not work. Does nothing in check mode."""
    if not task.check_mode:
        _run_trial(task, rendered(files, task.render).files, None, python, timeout)
    return {}


def _run_trial(
    task: Action, files: list[dict[str, str]], new_program: dict[str, str] | None, python: str, timeout: int
) -> None:
    try:
        failures = _stage(task, files, new_program) or _examine(task, python, timeout)
    finally:
        task.command(["rm", "-rf", trial.DIRECTORY])
    if failures:
        raise RefusalError(
            f"The new program or configuration does not work on {task.node}. Nothing was switched: all nodes "
            f"of its cluster run what they ran before.\n{doctor_report(failures)}"
        )


def _stage(task: Action, files: list[dict[str, str]], program: dict[str, str] | None) -> list[dict[str, Any]]:
    programs = [{**program, "path": trial.ARCHIVE, "sources": sources(program["sources"])}] if program else []
    candidate = trial.candidate(files, has_program=bool(program))
    staged = task.module("cloudvip.ha.files", {"files": candidate, "programs": programs, "exact": [trial.DIRECTORY]})
    return [trial.startup_failure(staged["msg"])] if staged.get("failed") else []


def _examine(task: Action, python: str, timeout: int) -> list[dict[str, Any]]:
    failures: list[dict[str, Any]] = []

    def awaited() -> str:
        answer = task.command([python, "-IS", f"{trial.DIRECTORY}/cloudvip", "trial", trial.DIRECTORY])
        failures[:] = trial.failures(answer)
        may_heal = failures and all(failure["temporary"] for failure in failures)
        return f"{failures[0]['subject']}: {failures[0]['text']}" if may_heal else ""

    task.wait(awaited, timeout, _PAUSE)
    return failures


def review_checks_before_run(task: Action, *, model: Model, registered: str, node: str) -> Result:
    """Refuse health checks whose trial run shows that they would take a VIP down or leave no healthy standby.

    Return the `notes` for the user, whether a service check is `pending`, and the files of `outdated` service checks.
    """
    reports = _check_reports(task, model, registered, node)
    # The models lack the arguments of commands, so only the nodes' reports show a change there.
    changed = dict.fromkeys(name for report in reports.values() for name in report["new_checks"])
    if changed and task.variables.get("site_only_vips"):
        raise RefusalError(
            f"cloudvip_checks has changed ({', '.join(changed)}), and vips.yml changes only VIPs. Run site.yml, which "
            "does everything. Nothing was touched."
        )
    review = check_trial.review_before_run(model, reports)
    if review.refusals:
        raise RefusalError("\n".join(review.refusals))
    is_first = node == next(iter(reports), None)
    return {"notes": review.warnings if is_first else [], "pending": review.pending, "outdated": review.outdated}


def review_checks_without_services(task: Action, *, model: Model, registered: str) -> Result:
    """Refuse health checks that fail while the trial has the services stopped. Restart the services before refusing."""
    reports = _check_reports(task, model, registered, task.node)
    if refusals := check_trial.review_without_services(model, reports).refusals:
        if stopped := reports.get(task.node, {}).get("stopped"):
            started = task.command(["systemctl", "start", *(f"{unit}.service" for unit in stopped)])
            refusals += [f"But on {task.node}: {started['stderr']}"] if started["rc"] else []
        raise RefusalError("\n".join(refusals))
    return {}


def enable_service_checks(task: Action, *, model: Model, registered: str) -> Result:
    """Refuse service checks that failed when the engine ran them. Otherwise write the files that activate them."""
    review = check_trial.review_by_engine(model, _check_reports(task, model, registered, task.node))
    # In check mode, the engine has not run the checks, so refuse nothing and only predict the files.
    if review.refusals and not task.check_mode:
        raise RefusalError("\n".join(review.refusals))
    files = [{**file, "content": unsealed(file["content"], task.values)} for file in review.files]
    return task.module("cloudvip.ha.files", {"files": files, "record": "vip_agent"})


def _check_reports(task: Action, model: Model, registered: str, node: str) -> dict[str, Any]:
    """Return each node's health check trial report. Every node evaluates all reports, so all nodes fail or none.

    :param node: the name that the task's host has in the model
    """
    hosts = {name: task.node if name == node else name for name in model["nodes"]}
    present = set(task.variables["ansible_play_hosts"])
    results = {name: task.variable_of(host, registered, {}) for name, host in hosts.items() if host in present}
    return {name: result["report"] for name, result in results.items() if "report" in result}


def run_doctor(task: Action, *, cluster: bool, timeout: int) -> Result:
    """Run `cloudvip doctor`, retry temporary failures for up to `timeout` seconds, and return the remaining `failures`.

    Failures of the engine are included only if `cluster` is true.
    """
    failures: list[dict[str, Any]] = []

    def awaited() -> str:
        answer = task.command(DOCTOR)
        if answer["rc"] not in (0, 1) or not answer["stdout"]:
            raise RefusalError(f"cloudvip doctor has ended with status {answer['rc']}: {answer['stderr']}")
        findings = json.loads(answer["stdout"])
        # Ignore the failures of a node that is out of service: it is checked when it returns to service.
        is_exempt = not cluster and takeover.is_out_of_service(findings)
        failures[:] = [] if is_exempt else takeover.failures(findings, with_engine=cluster)
        return doctor_awaited({task.node: failures})

    if not task.check_mode:
        task.wait(awaited, timeout, _PAUSE)
    return {"failures": failures}


def verify_node(task: Action, *, model: Model, node: str, fact: dict[str, Any], timeout: int) -> Result:
    """Wait up to `timeout` seconds until the node's VIPs match the model; run `cloudvip apply` if they differ."""
    if task.check_mode:
        return {"stdout": "", "has_leftovers": False}
    answer: Result = {}
    problems: list[str] = []

    def awaited() -> str:
        answer.update(task.command(STATUS))
        if answer["rc"] == 0:
            problems[:] = vip_unsettled(json.loads(answer["stdout"]), model, node)
        else:
            problems[:] = [f"{node}: {answer['stderr'] or answer['stdout']}"]
        return "; ".join(problems)

    changed = False
    if awaited() and answer["rc"] == 0:
        # Pacemaker notifies a holder of a change only once, so a node that missed the notification needs this call.
        applied = task.command([_PROGRAM, "apply"])
        if applied["rc"] != 0:
            raise RefusalError(f"cloudvip apply: {applied['stderr']}")
        changed = bool(applied["stdout"])
    if problems:
        task.wait(awaited, timeout)
    if problems:
        raise RefusalError("\n".join(problems))
    return {"changed": changed, "stdout": answer["stdout"], "has_leftovers": has_leftovers(model, node, fact)}


def compare_statuses(task: Action, *, model: Model, registered: str) -> Result:
    """Fail on the cluster's first node if a VIP group is on several nodes (split brain).

    This is the only check across nodes: `verify_node` has already compared each node with the model.
    """
    nodes = task.in_play(model["nodes"])
    if nodes[:1] == [task.node] and not task.check_mode:
        statuses = {node: json.loads(task.variable_of(node, registered)["stdout"]) for node in nodes}
        if problems := list(split_groups(statuses)):
            raise RefusalError("\n".join(problems))
    return {}

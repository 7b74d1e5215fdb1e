# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the output of ``cloudvip status`` and ``cloudvip doctor``."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._base.types import Model
from .._clouds import owner_names
from .._engines import engine_named


def _delivered_elsewhere(group: Mapping[str, Any], name: str, node: str, model: Model) -> str:
    """List the VIPs of a group in a node's status that the cloud delivers to other machines, as "ADDRESS to NAME"."""
    names = owner_names(model, (vip for each in model["groups"] if each["name"] == name for vip in each["vips"]))
    owners = {vip["address"]: names.get(vip["cloud_vnic_id"], vip["cloud_vnic_id"]) for vip in group["vips"]}
    return ", ".join(f"{address} to {owner}" for address, owner in owners.items() if owner and owner != node)


def _vip_problems(
    vip: Mapping[str, Any], reported: Mapping[str, Any], name: str, group: Mapping[str, Any], node: str, model: Model
) -> list[str]:
    """Return the problems of one configured VIP, according to one node's status."""
    address = vip["address"]
    interface = reported["interface"]
    if reported["cloud"] == "unknown":
        return [f"{node}: where the cloud delivers {address} is unknown: {reported['detail']}"]
    if reported["pending"]:
        return [f"{node}: {address} is not claimed yet: {reported['pending']}"]
    engine = engine_named(model.get("engine", ""))
    if (engine.has_elector or engine.is_foreign) and not reported["claimed"] and reported["local"] != "here":
        # The external elector may not have chosen a leader yet, and a foreign cluster may lack the resource.
        return []
    owner = owner_names(model, [vip]).get(reported["cloud_vnic_id"])
    if engine.is_foreign and owner != node and not reported["claimed"]:
        problem = f"{node}: {interface} has {address}, but the cloud does not deliver it there"
        # A claim takes the whole group, also from a machine that serves a part of it.
        if taken := _delivered_elsewhere(group, name, node, model):
            return [f"{problem}. It delivers {taken}"]
        return [
            f"{problem}. If your cluster runs the address on {node}, run there: cloudvip claim {name}. Then run "
            "site.yml again"
        ]
    if owner is None:
        found = f", but {reported['cloud_vnic_id']} has it" if reported["cloud_vnic_id"] else ""
        return [f"{node}: no node of the cluster has {address}{found}"]
    if owner != node:
        return [f"{node}: {interface} has {address}, which {owner} serves"] if reported["local"] == "here" else []
    problems = []
    if reported["local"] != "here":
        problems.append(f"{node}: this node must serve {address}, but {interface} does not have it")
    if not reported["claimed"]:
        problems.append(f"{node}: this node has {address}, but has not claimed it")
    elif group["claimed_revision"] != group["revision"]:
        problems.append(f"{node}: serves {address} with an older configuration of the group")
    return problems


def vip_unsettled(status: Mapping[str, Any], model: Model, node: str) -> list[str]:
    """Return how one node's ``cloudvip status --json`` differs from the inventory."""
    has_vips = any(vip["local"] == "here" for group in status["groups"].values() for vip in group["vips"])
    if status.get("maintenance") and not has_vips:
        # Skip a node in maintenance, which may be unable to reach the cloud API.
        return []
    known = {group["name"] for group in model["groups"]}
    problems = [
        f"{node}: {entry['interface']} has {entry['address']} of group {name}, which is no longer configured"
        for name, group in status["groups"].items()
        if name not in known
        for entry in group["vips"]
        if entry["local"] == "here"
    ]
    may_linger = {
        (group["name"], vip["address"])
        for group in model["groups"]
        for vip in group["vips"]
        if group["name"] in model.get("lingering", ())
    }
    problems += [
        f"{node}: {address} still lingers"
        for name, group in status["groups"].items()
        for address in (group.get("lingering") or {}).get("addresses", ())
        if (name, address) not in may_linger
    ]
    for group in model["groups"]:
        reported_group = status["groups"].get(group["name"])
        if reported_group is None:
            problems.append(f"{node}: group {group['name']} is not configured")
            continue
        wanted = {vip["address"]: vip for vip in group["vips"]}
        reported = {entry["address"]: entry for entry in reported_group["vips"] if entry["wanted"]}
        for address, vip in wanted.items():
            if address in reported:
                problems += _vip_problems(vip, reported[address], group["name"], reported_group, node, model)
            else:
                problems.append(f"{node}: {address} is not configured")
        problems += [
            f"{node}: {entry['interface']} has {entry['address']}, which is no longer configured"
            for entry in reported_group["vips"]
            if not entry["wanted"] and entry["local"] == "here"
        ]
    return problems


def doctor_report(failures: Iterable[Mapping[str, Any]], missing: Iterable[str] | None = None) -> str:
    """Describe the failures that ``cloudvip doctor --json`` has found.

    :param missing: the needed permissions that no policy grants; None if nobody has read the policies
    """
    lines = []
    refused: list[str] = []
    for failure in failures:
        lines.append(f"{failure['subject']}: {failure['text']}")
        lines += [f"  -> {line}" for line in failure["remedy"].splitlines()]
        refused += failure["permissions"]
    if refused and missing is not None:
        lacking = [permission for permission in missing if permission in refused]
        if lacking:
            lines.append(f"No policy grants the nodes' dynamic group {' and '.join(lacking)}; nothing else is lacking.")
        else:
            lines.append(
                "The policies grant all of it. IAM may not have applied a change yet: a policy takes seconds to "
                "minutes, the members of a dynamic group up to an hour. If this lasts longer, the tenancy may need "
                "whole verbs: set cloudvip_oci_whole_verbs: true, and run the site playbook."
            )
    return "\n".join(lines)


def _waiting_text(findings: Sequence[Mapping[str, Any]]) -> str:
    """Describe the failures that a node is waiting out, as the end of a sentence that begins with its name."""
    refused = dict.fromkeys(finding["operation"] for finding in findings if finding["operation"])
    if refused:
        return f" may not yet {', '.join(refused)}"
    # Truncated, because this is only a progress message. The final report has the full text.
    return f": {findings[0]['subject']}: {findings[0]['text']}"[:150]


def doctor_awaited(failures: Mapping[str, Sequence[Mapping[str, Any]]]) -> str:
    """Describe the temporary failures that the nodes are waiting out; "" if there are none, or any is permanent.

    :param failures: node -> the failures that ``cloudvip doctor --json`` has found
    """
    if not all(finding["temporary"] for findings in failures.values() for finding in findings):
        return ""
    nodes: dict[str, list[str]] = {}
    for node, findings in failures.items():
        if findings:
            nodes.setdefault(_waiting_text(findings), []).append(node)
    return "; ".join(f"{', '.join(names)}{lacking}" for lacking, names in nodes.items())


def least_serving_first(statuses: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the nodes sorted by the number of groups that they hold, the fewest first."""
    return sorted(statuses, key=lambda node: sum(group["claimed"] for group in statuses[node]["groups"].values()))

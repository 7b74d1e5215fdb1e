# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the status as text: the table of `cloudvip status`, and the lines of `cloudvip audit`."""

from typing import Any, Dict, Iterator, List, Tuple

from cloudvip.base.clock import duration
from cloudvip.base.model import LinkState, Presence
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.report.verdict import NodeVerdict


def disagreements(group: Dict[str, Any]) -> Tuple[List[str], List[str]]:
    """Return two lists of messages for a group of the status: conflicts with this node's claim, and unknown states."""
    wrong = []
    unknown = []
    for vip in group["vips"]:
        address = vip["address"]
        if vip["pending"]:
            wrong.append(f"{address} is pending: {vip['pending']}")
            continue
        wrong += _conflicts_with_claim(vip) if vip["claimed"] else _traces_without_claim(vip)
        if vip["local"] == Presence.UNKNOWN.value:
            unknown.append(f"{address}: the interfaces cannot be read")
        if vip["cloud"] == Presence.UNKNOWN.value:
            unknown.append(f"{address}: {vip['detail']}")
    return wrong, unknown


def _conflicts_with_claim(vip: Dict[str, Any]) -> Iterator[str]:
    """Yield the reasons why a VIP that this node has claimed may not be served here."""
    address = vip["address"]
    if vip["local"] == Presence.ELSEWHERE.value:
        yield f"{address} is claimed, but not on {vip['interface']}"
    if vip["link"] == LinkState.NO_CARRIER.value:
        yield f"{address} is claimed, but {vip['interface']} has no carrier"
    if vip["cloud"] == Presence.ELSEWHERE.value:
        yield f"{address} is claimed, but {_note(vip)}"
    elif vip["cloud"] != Presence.UNKNOWN.value and vip["rival"]:
        yield f"{address}: {vip['rival']}"


def _traces_without_claim(vip: Dict[str, Any]) -> Iterator[str]:
    """Yield a message if a VIP that this node has not claimed is here nevertheless."""
    if vip["local"] == Presence.HERE.value:
        yield f"{vip['address']} is on {vip['interface']}, but not claimed"
    elif vip["cloud"] == Presence.HERE.value:
        yield f"{vip['address']} is delivered here by the cloud, but not claimed"


def _note(vip: Dict[str, Any]) -> str:
    if vip["pending"]:
        return str(vip["pending"])
    if vip["detail"] and vip["cloud"] != Presence.UNKNOWN.value:
        return str(vip["detail"])
    if vip["cloud"] == Presence.ELSEWHERE.value:
        return f"held by {vip['cloud_node'] or 'nobody'}"
    if vip["rival"]:
        return str(vip["rival"])
    return "" if vip["wanted"] else "no longer configured"


def table(data: Dict[str, Any], verdict: NodeVerdict) -> str:
    """Return the text of `cloudvip status`: a table of the VIPs, then the node's details, then the verdict."""
    lines = _vip_table(data["groups"])
    lines += _cloud_problems(data["groups"])
    if data["interfaces_problem"]:
        lines.append(f"interfaces: unknown: {data['interfaces_problem']}")
    if data["quorum"]:
        lines.append(f"quorum: {data['quorum']}")
    for name, group in data["groups"].items():
        lines += _group_lines(name, group)
    for name, agent in data["agents"].items():
        place = f" on {agent['node']}" if agent["node"] else ""
        lines.append(f"service {name} ({agent['agent']}): {agent['state']}{place}")
    lines += _node_lines(data)
    lines += _verdict_lines(verdict)
    return "\n".join(lines)


def _vip_table(groups: Dict[str, Any]) -> List[str]:
    """Return a heading and one line for each VIP, in aligned columns."""
    rows = [["GROUP", "VIP", "ADDRESS", "INTERFACE", "WANTED", "CLAIMED", "CLOUD", "LOCAL", "LINK", "NOTE"]]
    for name, group in groups.items():
        rows += [_vip_row(name, vip) for vip in group["vips"]]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]


def _vip_row(group: str, vip: Dict[str, Any]) -> List[str]:
    age = vip["claimed_seconds_ago"]
    if not vip["claimed"]:
        claimed = "no"
    elif age is None:
        claimed = "yes"
    else:
        claimed = f"{duration(age)} ago"
    wanted = "yes" if vip["wanted"] else "no"
    identity = [group, vip["name"], vip["address"], vip["interface"]]
    return [*identity, wanted, claimed, vip["cloud"], vip["local"], vip["link"], _note(vip)]


def _cloud_problems(groups: Dict[str, Any]) -> List[str]:
    """Return one line for each distinct reason why the cloud's view of a VIP is unknown."""
    vips = [vip for group in groups.values() for vip in group["vips"]]
    lines = [f"cloud: unknown: {vip['detail']}" for vip in vips if vip["cloud"] == Presence.UNKNOWN.value]
    return list(dict.fromkeys(lines))


def _group_lines(name: str, group: Dict[str, Any]) -> Iterator[str]:
    audit = group["audit"]
    if audit:
        problem = audit["problem"] or "the VIPs are as they should be"
        yield f"audit of {name}: {duration(audit['age_seconds'])} ago: {problem}"
    elif group["claimed"]:
        yield f"audit of {name}: none since it was claimed"
    if group["lingering"]:
        left = duration(group["lingering"]["seconds_left"])
        yield f"{name} lingers for another {left}: this node answers the packets that still arrive"
    if group["stays_because"]:
        yield f"{name} stays on this node: {group['stays_because']}"
    if group["failback"]:
        yield group["failback"]["text"]
    for unit, state in group["services"].items():
        # On a standby the services should be inactive, so list only the ones that are not.
        if group["claimed"] or state != "inactive":
            yield f"service {unit} of {name}: {state}"


def _node_lines(data: Dict[str, Any]) -> Iterator[str]:
    if "connections" in data and not data["connections"]["problem"]:
        yield f"connections: {data['connections']['text']}"
    if "token_seconds_left" in data:
        age = data["token_age_seconds"]
        left = data["token_seconds_left"]
        yield "token: none" if left is None else f"token: {duration(age)} old, {duration(left)} left"
    if "fencing" in data:
        yield f"fencing is enabled for {', '.join(data['fencing'])}: a node that stops answering is powered off"
    skew = data.get("clock_skew_seconds")
    if skew:
        side = "behind" if skew > 0 else "ahead of"
        yield f"clock: {duration(abs(skew))} {side} the cloud's, which is corrected for; is time synchronised?"
    for text in data["warnings"]:
        yield f"warning: {text}"


def _verdict_lines(verdict: NodeVerdict) -> Iterator[str]:
    for finding in verdict.missing + verdict.defects:
        yield f"warning: {finding.subject}: {finding.text}\n  -> {finding.remedy}"
    for finding in verdict.untested:
        yield f"untested: {finding.text}: {finding.remedy}"
    reasons = verdict.reasons()
    if not reasons:
        yield verdict.summary()
    for reason in reasons:
        yield f"{verdict.summary()}: {reason['text']}"
    ways_out_of_maintenance = [reason["remedy"] for reason in reasons if LEAVE_COMMAND in reason["remedy"]]
    if ways_out_of_maintenance:
        yield f"  -> {ways_out_of_maintenance[0]}"

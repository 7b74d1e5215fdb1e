# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the status as text: the table of `cloudvip status`, and the lines of `cloudvip audit`."""

from typing import Any, Dict, List, Tuple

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
        interface = vip["interface"]
        if vip["pending"]:
            wrong.append(f"{address} is pending: {vip['pending']}")
            continue
        if vip["local"] == Presence.UNKNOWN.value:
            unknown.append(f"{address}: the interfaces cannot be read")
        elif vip["claimed"] and vip["local"] == Presence.ELSEWHERE.value:
            wrong.append(f"{address} is claimed, but not on {interface}")
        elif not vip["claimed"] and vip["local"] == Presence.HERE.value:
            wrong.append(f"{address} is on {interface}, but not claimed")
        if vip["claimed"] and vip["link"] == LinkState.NO_CARRIER.value:
            wrong.append(f"{address} is claimed, but {interface} has no carrier")
        if vip["cloud"] == Presence.UNKNOWN.value:
            unknown.append(f"{address}: {vip['detail']}")
        elif vip["claimed"] and vip["cloud"] == Presence.ELSEWHERE.value:
            wrong.append(f"{address} is claimed, but {_note(vip)}")
        elif vip["claimed"] and vip["rival"]:
            wrong.append(f"{address}: {vip['rival']}")
        elif vip["cloud"] == Presence.HERE.value and not vip["claimed"] and vip["local"] != Presence.HERE.value:
            wrong.append(f"{address} is delivered here by the cloud, but not claimed")
    return wrong, unknown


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
    rows = [("GROUP", "VIP", "ADDRESS", "INTERFACE", "WANTED", "CLAIMED", "CLOUD", "LOCAL", "LINK", "NOTE")]
    lines: List[str] = []
    for name, group in data["groups"].items():
        for vip in group["vips"]:
            age = vip["claimed_seconds_ago"]
            claimed = "no" if not vip["claimed"] else "yes" if age is None else f"{duration(age)} ago"
            wanted = "yes" if vip["wanted"] else "no"
            known = (vip["name"], vip["address"], vip["interface"], wanted, claimed)
            rows.append((name, *known, vip["cloud"], vip["local"], vip["link"], _note(vip)))
            unknown = f"cloud: unknown: {vip['detail']}"
            if vip["cloud"] == Presence.UNKNOWN.value and unknown not in lines:
                lines.append(unknown)
    if data["interfaces_problem"]:
        lines.append(f"interfaces: unknown: {data['interfaces_problem']}")
    if data["quorum"]:
        lines.append(f"quorum: {data['quorum']}")
    for name, group in data["groups"].items():
        audit = group["audit"]
        if audit:
            age = duration(audit["age_seconds"])
            problem = audit["problem"] or "the VIPs are as they should be"
            lines.append(f"audit of {name}: {age} ago: {problem}")
        elif group["claimed"]:
            lines.append(f"audit of {name}: none since it was claimed")
        if group["lingering"]:
            left = duration(group["lingering"]["seconds_left"])
            lines.append(f"{name} lingers for another {left}: this node answers the packets that still arrive")
        if group["stays_because"]:
            lines.append(f"{name} stays on this node: {group['stays_because']}")
        if group["failback"]:
            lines.append(group["failback"]["text"])
        # On a standby the services should be inactive, so list only the ones that are not.
        shown = [(unit, state) for unit, state in group["services"].items() if group["claimed"] or state != "inactive"]
        lines += [f"service {unit} of {name}: {state}" for unit, state in shown]
    for name, agent in data["agents"].items():
        lines.append(
            f"service {name} ({agent['agent']}): {agent['state']}" + (f" on {agent['node']}" if agent["node"] else "")
        )
    if "connections" in data and not data["connections"]["problem"]:
        lines.append(f"connections: {data['connections']['text']}")
    if "token_seconds_left" in data:
        age = data["token_age_seconds"]
        left = data["token_seconds_left"]
        lines.append("token: none" if left is None else f"token: {duration(age)} old, {duration(left)} left")
    if "fencing" in data:
        lines.append(f"fencing is enabled for {', '.join(data['fencing'])}: a node that stops answering is powered off")
    skew = data.get("clock_skew_seconds")
    if skew:
        side = "behind" if skew > 0 else "ahead of"
        lines.append(f"clock: {duration(abs(skew))} {side} the cloud's, which is corrected for; is time synchronised?")
    lines += [f"warning: {text}" for text in data["warnings"]]
    lines += [f"warning: {f.subject}: {f.text}\n  -> {f.remedy}" for f in verdict.missing + verdict.defects]
    lines += [f"untested: {finding.text}: {finding.remedy}" for finding in verdict.untested]
    lines += [f"{verdict.summary()}: {reason['text']}" for reason in verdict.reasons()] or [verdict.summary()]
    lines += [f"  -> {reason['remedy']}" for reason in verdict.reasons() if LEAVE_COMMAND in reason["remedy"]][:1]
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    cells = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
    return "\n".join(cells + lines)

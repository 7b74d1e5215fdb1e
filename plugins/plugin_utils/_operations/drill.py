# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan a failover drill, and evaluate its measurements."""

from __future__ import annotations

import ipaddress
import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._clouds import CLOUDS, cloud_named
from .._engines import engine_of, playbook_refusal
from .._engines.record import Control
from .._model.networks import StaticNetwork
from .._reports import page as pages
from .._reports.statuses import ClusterStatuses, examined_of
from .._reports.takeover import Occasion, is_electable, is_withdrawn, ready_nodes, refusals, unseen_refusals
from .._reports.verdict import node_problems
from . import drill_filters, link_drill
from .move import PROGRAM, outdated

Answers = Mapping[str, Mapping[str, Any]]

# The kinds of drill, each with its description for the report.
_DESCRIPTIONS = {
    "move": "group {group} moved off {holder}",
    "stop": "{engine} stopped on {holder}",
    "freeze": "{engine} stood still on {holder}",
    "reboot": "{holder} rebooted",
    "assumptions": "group {group} moved off {holder}",
    "link": "{interface} of {holder} went down",
}
REFUSED = "There can be no drill. Nothing was moved."
_MOVES = ("move", "assumptions")
# Seconds until a timer on the holder undoes a fault. That must be longer than the 22 s in which the profile
# `tolerant` detects a dead node.
_BROKEN = 30
_MAX_CONNECTIONS = 10_000


def drill_plan(
    hosts: Sequence[str],
    hostvars: Answers,
    answers: str,
    kind: str = "move",
    group: str = "",
    prober: str = "",
    flows: Sequence[str] | str = (),
    connections: int = 0,
    server: str = "",
    interface: str = "",
    networks: Sequence[StaticNetwork] = (),
    port: int = 0,
) -> dict[str, Any]:
    """Return the plan of a drill, or only `problems` if the drill is refused.

    :param networks: those of the routers' VIPs
    :param port: the server's port for `connections`
    """
    clusters = sorted({str(hostvars[host]["cloudvip_cluster"]) for host in hosts})
    if len(clusters) > 1:
        return {"problems": [f"expected one cluster, not {', '.join(clusters)}: choose with --limit {clusters[0]}"]}
    flows = flows.replace(",", " ").split() if isinstance(flows, str) else list(flows)
    problems = list(_option_problems(hosts, kind, interface, prober, flows))
    problems += _connection_problems(connections, server, flows, [*hosts, prober])
    valid = list(filter(_is_address, flows))
    problems += drill_filters.problems(networks, valid, flows[0] if connections and flows else "", port)
    cluster = _cluster(hosts, hostvars, answers)
    cluster.add_examined(examined_of(hosts, hostvars))
    statuses = cluster.statuses
    if refusal := playbook_refusal("drill", statuses):
        return {"problems": [refusal]}
    problems += refusals(cluster, cluster.errors)
    held = {name: node for node in statuses for name in cluster.held_by(node)}
    problems += _group_problems(group, held)
    if problems:
        return {"problems": problems}
    group = group or min(held)
    holder = held[group]
    obstacles = _takeover_problems(cluster, kind, group, holder)
    if kind == "link":
        obstacles += link_drill.problems(cluster, group, holder, interface)
    if obstacles:
        return {"problems": obstacles}
    if kind == "assumptions" and not _can_try_assumptions(hostvars[holder].get("cloudvip_cloud"), statuses[holder]):
        titles = " or ".join(known.title for known in CLOUDS.values() if known.tries_assumptions)
        return {"problems": [f"drill_kind = {kind!r}: expected a cluster in {titles}"]}
    engine = statuses[holder]["engine"]
    control = engine_of(statuses[holder]).control
    if control is None:
        return {"problems": ["somebody else's election decides where the VIPs are: have it choose another node"]}
    if old := outdated(statuses):
        return {"problems": [old]}
    if kind == "link":
        interface = interface or link_drill.interfaces_of(statuses[holder], group)[0]
    return {
        "problems": [],
        "cluster": clusters[0],
        "kind": kind,
        "group": group,
        "holder": holder,
        "engine": engine,
        "what": _DESCRIPTIONS[kind].format(group=group, holder=holder, engine=engine, interface=interface),
        "pinged": {
            **{vip["address"]: vip["name"] for vip in statuses[holder]["groups"][group]["vips"] if _is_served(vip)},
            **dict.fromkeys(flows, f"{prober} →"),
        },
        **({"connections": {"count": connections, "address": flows[0]}} if connections else {}),
        "filters": drill_filters.hint(networks, valid),
        "services": _services(statuses[holder]),
        "has_cib": control.has_cib,
        **(_link_fault(interface) if kind == "link" else _fault(kind, control, group)),
    }


def _option_problems(
    hosts: Sequence[str], kind: str, interface: str, prober: str, flows: Sequence[str]
) -> Iterator[str]:
    """Yield the errors in the `drill_*` variables that show without the nodes' statuses."""
    if kind not in _DESCRIPTIONS:
        yield f"drill_kind = {kind!r}: expected {', '.join(_DESCRIPTIONS)}"
    if interface and kind != "link":
        yield f"drill_interface = {interface!r}: expected none, or drill_kind=link"
    if prober in hosts:
        yield f"drill_prober = {prober!r}: expected a host outside the cluster, as clients are"
    for flow in flows:
        if not _is_address(flow):
            yield f"drill_flows = {flow!r}: expected an IP address"


def _group_problems(group: str, held: Mapping[str, str]) -> Iterator[str]:
    """Yield an error if no node holds the chosen group, or any group at all. `held` has each group's holder."""
    if group and group not in held:
        yield f"drill_group = {group!r}: expected a group that a node holds ({', '.join(held) or 'none'})"
    elif not held:
        yield "no node holds a VIP"


def _can_try_assumptions(cloud: Any, holder: Mapping[str, Any]) -> bool:
    return cloud_named(cloud).tries_assumptions and "instance_id" in holder


def _fault(kind: str, control: Control, group: str) -> dict[str, Any]:
    """Return the `command` that causes a move or a fault, and the `seconds` until the holder undoes it."""
    return {"command": _command(kind, control, group), "seconds": 0 if kind in _MOVES else _BROKEN}


def _link_fault(interface: str) -> dict[str, Any]:
    command = shlex.join(link_drill.command(interface, _BROKEN))
    return {"interface": interface, "command": command, "seconds": link_drill.DELAY + _BROKEN}


def _services(status: Mapping[str, Any]) -> list[str]:
    """Return the cluster's units, and the names of its services with an OCF agent."""
    units = (unit for group in status["groups"].values() for unit in group.get("services", ()))
    return [*units, *status.get("agents", ())]


def _takeover_problems(cluster: ClusterStatuses, kind: str, group: str, holder: str) -> list[str]:
    """Return reasons to refuse the drill: no node could take the group, or the engine might pick one that cannot."""
    others = [node for node in cluster.nodes if node != holder]
    # The other kinds of drill stop the engine or may cut its heartbeat, which moves all of the holder's groups.
    moved, occasion = (group, Occasion.MOVE) if kind in _MOVES else ("", Occasion.DEPARTURE)
    if not ready_nodes(cluster, others, moved, occasion):
        heading = f"no node could take group {group} over from {holder}"
        return [". ".join([heading, *refusals(cluster, others, moved, occasion)])]
    if kind in _MOVES:
        return unseen_refusals(cluster, holder, [group])
    # Only `cloudvip move` skips nodes that cannot serve. Here the engine chooses, so every candidate must be able to.
    return refusals(cluster, (node for node in others if is_electable(cluster, node)), moved, occasion)


def _connection_problems(count: int, server: str, flows: Sequence[str], others: Sequence[str]) -> Iterator[str]:
    if not 0 <= count <= _MAX_CONNECTIONS:
        yield f"drill_connections = {count}: expected at most {_MAX_CONNECTIONS}"
    if count and (not server or server in others):
        yield f"drill_server = {server!r}: expected the host of the inventory beyond the routers, for drill_connections"
    if count and (not flows or ":" in flows[0]):
        yield "drill_flows: expected the IPv4 address of drill_server as its first entry, for drill_connections"


def _is_served(vip: Mapping[str, Any]) -> bool:
    return bool(vip["claimed"]) and not vip.get("gone")


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _cluster(hosts: Sequence[str], hostvars: Answers, answers: str) -> ClusterStatuses:
    return ClusterStatuses.of({host: hostvars[host].get(answers) or {} for host in hosts})


def _command(kind: str, control: Control, group: str) -> str:
    """Return the shell command that prints a timestamp and then causes the drill's move or fault on the holder.

    The command first starts a systemd timer that undoes the fault, because the node may be unreachable afterwards.
    """

    def later(seconds: int, command: str) -> str:
        return f"systemd-run --quiet --on-active={seconds} --timer-property=AccuracySec=10ms {command}"

    units = " ".join(control.drill_units)
    now = "date +%s.%N"
    if kind == "stop":
        # A start would cancel the stop while a slow service holds that up, so the timer first waits for the stop.
        start = later(_BROKEN, f"/bin/sh -c 'systemctl stop {units}; systemctl start {units}'")
        return f"{start} && {now} && systemctl stop {units}"
    if kind == "freeze":
        thaw = later(_BROKEN, f"systemctl kill --signal=CONT {units}")
        return f"{thaw} && {now} && systemctl kill --signal=STOP {units}"
    if kind == "reboot":
        # Delay the reboot by a second, so that the command's output reaches the controller.
        return f"{later(1, 'systemctl reboot')} && {now} --date='1 second'"
    # A drill must not end the group's failback.
    return f"{now} && {PROGRAM} move {group} --temporary"


def drill_result(
    hosts: Sequence[str],
    hostvars: Answers,
    answers: str,
    journals: str,
    plan: Mapping[str, Any],
    measured: Mapping[str, Any],
    began: float,
    survival: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return a drill's `verdict`, its `problems`, whether it has succeeded (`well`), and the HTML report (`page`)."""

    def ms(at: float) -> float:
        return (at - began) * 1000

    def taken(at: float) -> float:
        """Return the time of the takeover that was logged at `at`: the end of an outage up to a second earlier."""
        ends = [stop for outages in measured["outages"].values() for _start, stop in outages if stop is not None]
        return max((stop for stop in ends if at - 1 < stop <= at), default=at)

    lines = sorted(line for host in hosts for line in _lines(host, hostvars[host].get(journals) or {}))
    end = ms(measured["ended"])
    group = plan["group"]
    claimed = re.compile(rf"operation=claim group={re.escape(group)} outcome=success")
    holders = [
        (-2000.0, plan["holder"]),
        *((ms(taken(at)), host) for at, host, _source, text in lines if claimed.match(text)),
    ]
    ends = [*(at for at, _host in holders[1:]), end]
    held = tuple(pages.HolderPeriod(host, start, until) for (start, host), until in zip(holders, ends, strict=True))
    cluster = _cluster(hosts, hostvars, answers)
    problems = [f"{host} does not answer" for host in cluster.errors]
    for host in (host for host in cluster.statuses if not is_withdrawn(cluster, host)):
        texts = [
            *(problem.text for problem in node_problems(cluster, host)),
            cluster.statuses[host].get("quorum_problem"),
        ]
        problems += [f"{host}: {text}" for text in texts if text]
    if plan["kind"] in _MOVES and holders[-1][1] == plan["holder"]:
        problems.append(f"group {group} is on {plan['holder']}, where it was")
    if plan["kind"] == "link":
        problems += link_drill.restoration_problems(plan, (text for _at, _host, _program, text in lines))
        if all(host == plan["holder"] for _at, host in holders):
            problems.append(f"no other node has claimed group {group} while the link was down")
    problems += [f"{plan['holder']}: {measured['error']}"] if measured.get("error") else []
    failed = f"operation=claim group={group} outcome=failed"
    causes = {host: text for _at, host, _program, text in lines if problems and text.startswith(failed)}
    problems += [f"{host} has logged: {text}" for host, text in causes.items()]
    counted = []
    if survival and "opened" in survival:
        counted = [f"{survival['survived']} of {survival['opened']} TCP connections survived"]
        problems += [f"only {counted[0]}"] if survival["survived"] < survival["opened"] else []
    failover = pages.Failover(
        what=plan["what"],
        at=began,
        lanes=tuple(
            pages.Lane(
                plan["pinged"][address],
                address,
                tuple(pages.Outage(ms(start), None if stop is None else ms(stop)) for start, stop in outages),
                held,
            )
            for address, outages in measured["outages"].items()
        ),
        journal=tuple(
            pages.JournalLine(ms(at), host, program, text)
            for at, host, program, text in lines
            if pages.is_decision(program, text)
        ),
        end=end,
        resolution=measured["resolution"] * 1000,
        facts=(f"cluster {plan['cluster']}", plan["engine"], *counted),
        problems=tuple(problems),
    )
    return {
        "verdict": " ".join([pages.verdict(failover), *(f"{text}." for text in counted)]),
        "well": not problems and pages.longest(failover) is not None,
        "problems": problems,
        "page": pages.page(f"Drill of cluster {plan['cluster']}", [failover]),
    }


def _lines(host: str, journal: Mapping[str, Any]) -> Iterator[tuple[float, str, str, str]]:
    """Parse a node's ``journalctl --output=json``, and yield (time, host, program, message) for each line."""
    for text in str(journal.get("stdout", "")).splitlines():
        line = json.loads(text)
        # journalctl prints a message that is not UTF-8 as a list of bytes. Skip such messages.
        if isinstance(line.get("MESSAGE"), str):
            at = int(line["__REALTIME_TIMESTAMP"]) / 1_000_000
            yield at, host, str(line.get("SYSLOG_IDENTIFIER", "")), line["MESSAGE"]

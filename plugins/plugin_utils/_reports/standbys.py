# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Compare a standby with the holders. A file can be valid and a program healthy, and yet serve no client."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ...module_utils._security_rules import parse_ports
from .statuses import ClusterStatuses, Status

_ANY_ADDRESS = {"0.0.0.0", "::", "*"}
_SHOWN_FILES = 3


class PortProblem(NamedTuple):
    """A port at which a standby would not serve. unit: the service or elector that needs it, if any."""

    text: str
    remedy: str
    unit: str = ""
    is_essential: bool = False


def differences(cluster: ClusterStatuses, standby: Status) -> Iterator[tuple[str, str]]:
    """Yield the text and the remedy of each untested difference that may keep a node from serving clients."""
    named = {each["subject"] for each in standby.get("untested", ())}
    if problem := standby.get("ports_problem"):
        yield "the services' ports cannot be examined", problem
    for node, holder in cluster.statuses.items():
        for group in (each for each in holder["groups"].values() if each.get("claimed")):
            units = group.get("services", ())
            for unit in (unit for unit in units if f"service {unit}" not in named):
                if paths := ", ".join(_other_files(unit, holder, standby)[:_SHOWN_FILES]):
                    text = f"{unit} has files that differ from {node}'s ({paths})"
                    yield text, "make them equal, or run a drill"
    yield from ((each.text, each.remedy) for each in port_problems(cluster, standby) if not each.unit)


def unequal_files(cluster: ClusterStatuses) -> Iterator[tuple[str, str]]:
    """Yield the text and the remedy for each service whose `files` are not equal on all nodes, or exist on none."""
    services: dict[str, dict[str, Mapping[str, Any]]] = {}
    for node, status in cluster.statuses.items():
        for name, unit in status.get("units", {}).items():
            if unit.get("listed_files") is not None:
                services.setdefault(name, {})[node] = unit["listed_files"]
    for name, nodes in services.items():
        paths = sorted({path for files in nodes.values() for path in files})
        found = [text for path in paths if (text := _file_difference(path, nodes))]
        if found:
            more = f"; and {len(found) - _SHOWN_FILES} more" if len(found) > _SHOWN_FILES else ""
            text = f"service {name}: {'; '.join(found[:_SHOWN_FILES])}{more}"
            yield text, "copy the right version to all nodes, or correct the service's `files`"


def _file_difference(path: str, nodes: Mapping[str, Mapping[str, Any]]) -> str:
    """Say on which nodes a path is missing or different, or return "". `nodes` has each node's listed files."""
    digests = {node: files.get(path, [""])[0] for node, files in nodes.items()}
    # A directory is listed itself, without a digest, only where it is missing.
    is_directory = not any(digests.values())
    nodes_by_version: dict[str, list[str]] = {}
    for node, files in nodes.items():
        version = "directory" if is_directory and path not in files else digests[node]
        nodes_by_version.setdefault(version, []).append(node)
    if "" in nodes_by_version:
        return f"{path} is missing on {' and '.join(nodes_by_version[''])}"
    if len(nodes_by_version) > 1:
        return f"{path} differs between {' and '.join(map('/'.join, nodes_by_version.values()))}"
    return ""


def socket_warnings(status: Status) -> Iterator[str]:
    """Yield a warning for each port at which systemd listens for a service that only another node may start."""
    idle = {
        unit for group in status["groups"].values() if not group.get("claimed") for unit in group.get("services", ())
    }
    sockets = (*status.get("listeners", ()), *status.get("udp_listeners", ()))
    activating = {(each["unit"], each["port"]) for each in sockets if each["program"] == "systemd"}
    for unit, port in sorted(each for each in activating if each[0] in idle):
        yield (
            f"a socket unit of {unit} listens at port {port}, where nothing answers while this node is a standby. "
            "Find it with systemctl list-sockets, and run systemctl disable --now for it"
        )


def _other_files(unit: str, holder: Status, standby: Status) -> list[str]:
    """Return the files that differ, unless the standby has started the service since their last change anywhere."""
    own, running = (status.get("units", {}).get(unit) for status in (standby, holder))
    if not own or not running:
        return []
    found = []
    for path in sorted({*own["files"], *running["files"]}):
        digests, times = zip(*(each["files"].get(path, ("", 0)) for each in (own, running)), strict=True)
        if digests[0] != digests[1] and max(times) >= own["started_at"]:
            found.append(path)
    return found


def port_problems(cluster: ClusterStatuses, standby: Status, group: str = "") -> Iterator[PortProblem]:
    """Yield the TCP ports at which the holder of `group`, or of any group, serves, and at which a standby would not."""
    for holder in (each for each in cluster.statuses.values() if each is not standby):
        for name, held in holder["groups"].items():
            if held.get("claimed") and group in ("", name):
                yield from _ports(held, holder, standby)


def _ports(group: Mapping[str, Any], holder: Status, standby: Status) -> Iterator[PortProblem]:
    """Yield why the standby could not serve the ports on which the holder listens for the group's VIPs."""
    vips = [vip["address"] for vip in group.get("vips", ())]
    reached = {*vips, *_ANY_ADDRESS}
    for needed in holder.get("listeners", ()):
        if needed["address"] in reached:
            yield from _listener_problems(needed, vips, group.get("services", ()), holder, standby)


def _listener_problems(
    needed: Mapping[str, Any], vips: Sequence[str], services: Collection[str], holder: Status, standby: Status
) -> Iterator[PortProblem]:
    """Yield the standby's obstacles to one listening socket of the holder. `services` has the group's units."""
    port = needed["port"]
    program = needed["program"]
    is_service = needed["unit"] in services
    unit = needed["unit"] if is_service or needed["unit"] == holder.get("elector_unit") else ""
    is_essential = bool(unit) and holder.get("units", {}).get(unit, {}).get("essential", True)
    on_same_port = [each for each in standby.get("listeners", ()) if each["port"] == port]
    # Where the same program already listens on the standby.
    twin_addresses = {each["address"] for each in on_same_port if each["program"] == program}

    closed = [vip for vip in vips if _overlap(needed["address"], vip) and _only_closed(vip, port, holder, standby)]
    if closed and (unit or twin_addresses):
        at = f" at {', '.join(closed)}" if len(closed) < len(vips) else ""
        text = f"the firewall closes port {port} of {program}{at}"
        yield PortProblem(text, "open it, as on the holder", unit, is_essential)
    if not is_service:
        if twin_addresses and twin_addresses.isdisjoint({*vips, *_ANY_ADDRESS}):
            text = f"{program} does not listen for the VIPs at port {port}"
            yield PortProblem(text, "have it listen on all addresses")
        return
    for other in on_same_port:
        # A socket that the holder has too is evidently no obstacle, and systemd's own are passed to their services.
        is_harmless = other in holder["listeners"] or other["program"] == "systemd" or other["unit"] == unit
        if not is_harmless and _overlap(needed["address"], other["address"]):
            text = f"{unit} needs port {port}, which {other['program']} has outside of that service"
            yield PortProblem(text, f"stop that program; ss -ltnp sport = {port} shows it", unit, is_essential)


def _overlap(one: str, other: str) -> bool:
    """Return whether two listening addresses exclude each other. ss shows a socket for both IP versions as `*`."""
    is_same_version = (":" in one) == (":" in other)
    return one == other or "*" in (one, other) or (is_same_version and bool({one, other} & _ANY_ADDRESS))


def _only_closed(vip: str, port: int, holder: Status, standby: Status) -> bool:
    """Return whether the standby's firewall closes a TCP port of a VIP that the holder's may leave open."""
    declared = (each for each in standby.get("vip_ports", ()) if (each["address"], each["protocol"]) == (vip, "tcp"))
    # A node reports the ports of the inventory itself.
    if _is_among(port, filter(None, (parse_ports(each["ports"]) for each in declared))):
        return False
    if not all(vip in status.get("closed_at_vips", ()) for status in (holder, standby)):
        return False
    at_holder, at_standby = (status["closed_at_vips"][vip]["tcp"] for status in (holder, standby))
    return _is_among(port, at_standby) and not _is_among(port, at_holder)


def _is_among(port: int, ranges: Iterable[Sequence[int]]) -> bool:
    return any(first <= port <= last for first, last in ranges)

# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Compare a standby with the holders. A file can be valid and a program healthy, and yet serve no client."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from .statuses import ClusterStatuses, Status

_ANY_ADDRESS = {"0.0.0.0", "::", "*"}
_SHOWN_FILES = 3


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
                    text = f"{unit} is untested with files that differ from {node}'s ({paths})"
                    yield text, "make them equal, or run a drill"
            yield from _ports(units, {vip["address"] for vip in group["vips"]}, holder, standby)


def _other_files(unit: str, holder: Status, standby: Status) -> list[str]:
    """Return the files that differ, unless the standby has started the service since their last change anywhere."""
    own, running = (status.get("units", {}).get(unit) for status in (standby, holder))
    found = []
    for path in sorted({*own["files"], *running["files"]}) if own and running else ():
        digests, times = zip(*(each["files"].get(path, ("", 0)) for each in (own, running)), strict=True)
        if digests[0] != digests[1] and max(times) >= own["started_at"]:
            found.append(path)
    return found


def _ports(units: Collection[str], vips: set[str], holder: Status, standby: Status) -> Iterator[tuple[str, str]]:
    reached = vips | _ANY_ADDRESS
    for needed in (each for each in holder.get("listeners", ()) if each["address"] in reached):
        port, program, is_service = needed["port"], needed["program"], needed["unit"] in units
        others = [each for each in standby.get("listeners", ()) if each["port"] == port]
        twins = {each["address"] for each in others if each["program"] == program}
        if (is_service or twins) and _is_closed(port, standby) and not _is_closed(port, holder):
            yield f"the firewall closes port {port} of {program}", "open it, as on the holder"
        if twins and not is_service and not twins & reached:
            yield f"{program} does not listen for the VIPs at port {port}", "have it listen on all addresses"
        # A socket that the holder has too is evidently no obstacle, and systemd's own are passed to their services.
        for other in (each for each in others if each not in holder["listeners"] and each["program"] != "systemd"):
            if is_service and (other["address"] in reached or needed["address"] in _ANY_ADDRESS):
                yield f"{needed['unit']} would have to share port {port} with {other['program']}", "stop that program"


def _is_closed(port: int, status: Status) -> bool:
    return any(first <= port <= last for first, last in status.get("closed_ports", ()))

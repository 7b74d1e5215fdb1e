# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a consistent snapshot of a running lab's disks and cloud, without disturbing its cluster.

The disks are copied repeatedly, until one pass finds no change and the cloud has not changed during that pass.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from lab.control import LabError
from lab.nodes import disk, inside, podman
from lab.nodes.machine import Machine
from lab.site import Site

# A snapshot should not catch a failover or a fencing halfway. Either counts as finished when no address has moved and
# no node's power has changed for this many seconds.
QUIET_SECONDS = 2.0
_PATIENCE_SECONDS = 40.0
# If this many copies of the disks in a row find changed files, some program never stops writing. The nodes are then
# paused for a last copy.
_PASSES = 30


class Snapshot(NamedTuple):
    """The state of a lab apart from its disks: the cloud's objects, and each node's power state."""

    cloud: object
    power: dict[str, str]


async def capture(
    site: Site, machines: Mapping[str, Machine], target: Callable[[str], Path], quiet_for: Callable[[], float]
) -> Snapshot:
    """Copy each node's disk to `target(node)`. Raises LabError, HostError, NodeError and OSError.

    :param quiet_for: returns the seconds since the last move of an address or change of a node's power
    """
    mirrors = [disk.Mirror(await podman.layer(name), target(name)) for name in machines]

    async def snapshot() -> Snapshot:
        return Snapshot(await site.export(), {name: machine.state for name, machine in machines.items()})

    # Start the timeout only after the first copy of the disks, because that copy's duration depends on their size.
    await _update(mirrors)
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while time.monotonic() < deadline:
        before = await snapshot()
        if quiet_for() < QUIET_SECONDS or not {*before.power.values()} <= {"RUNNING", "STOPPED"}:
            await asyncio.sleep(0.2)
            continue
        began = time.monotonic()
        await _catch_up(mirrors, _running(machines))
        if await snapshot() == before and quiet_for() > time.monotonic() - began:
            return before
    raise LabError(
        f"the lab did not come to rest within {_PATIENCE_SECONDS:.0f} s: addresses keep moving, a node is starting or "
        "stopping, or somebody is changing the cloud"
    )


def _running(machines: Mapping[str, Machine]) -> list[Machine]:
    running = [machine for machine in machines.values() if machine.state == "RUNNING"]
    for name in (machine.node.name for machine in running):
        try:
            inside.init(name)
        except LabError as error:
            raise LabError(f"{name} is frozen: wait for the drill to end, or run `lab power cut {name}`") from error
    return running


async def _update(mirrors: Sequence[disk.Mirror]) -> bool:
    # Update the copies of the nodes' disks one after another, so that no thread keeps writing after one has failed.
    return any([await asyncio.to_thread(mirror.update) for mirror in mirrors])


async def _catch_up(mirrors: Sequence[disk.Mirror], running: Sequence[Machine]) -> None:
    for _ in range(_PASSES):
        if not await _update(mirrors):
            return
    try:
        await asyncio.gather(*(machine.hang() for machine in running))
        await _update(mirrors)
    finally:
        await asyncio.gather(*(machine.unhang() for machine in running))

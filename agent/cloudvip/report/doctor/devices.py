# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that this node can read the other nodes' power state through their fence devices."""

from typing import Iterator

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError
from cloudvip.base.findings import Finding, Level, ok, warning
from cloudvip.clouds.devices import FILE, ON, DevicePower
from cloudvip.clouds.fencing import ANSWER_SECONDS
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import ENGINE, WOULD_NOT

_REMEDY = "repair the device, or correct cloudvip_fence_device; fence_cloudvip -o status -n {} tries it"


def examine(node: ExaminedNode, file: str = FILE) -> Iterator[Finding]:
    """Query each peer's fence device, without powering anything on or off. Raises ConfigError."""
    clock, engine = node.mover.clock, node.engine_status
    devices = DevicePower(clock, file)
    for name in (name for name in node.config.fence_agents if name != node.config.node):
        subject, is_member = "fencing of " + name, name not in engine.unreachable
        try:
            state = devices.state(name, Deadline(clock, node.at_most(ANSWER_SECONDS)))
        except CloudError as error:
            text, remedy = f"its power cannot be read: {error}", _REMEDY.format(name)
            # A failure only if a group has a resource agent (only such groups wait for fencing) and the peer is up: a
            # node that has lost power has often lost its fence device too.
            if engine.agents and is_member:
                yield Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}it could not fence {name}: {text}", remedy)
            else:
                yield warning(subject, text, remedy)
            continue
        if state == ON:
            yield ok(subject, f"{node.config.fence_agents[name]} says that it is on")
        else:
            yield warning(
                subject, "its device says that it is off", "start it; if it runs, the device is another host's"
            )

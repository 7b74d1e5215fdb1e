# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip router`."""

from cloudvip.cli.handlers import Call
from cloudvip.core.router import kernel
from cloudvip.core.router.settings import routing_of
from cloudvip.core.router.sync import serve
from cloudvip.core.router.watch import watch


def run(call: Call) -> int:
    """Run one of its commands."""
    mover, command = call.mover, call.options.subcommand
    if command == "watch":
        watch(mover)
    if command == "sync":
        sync = routing_of(mover.config()).sync
        if sync:
            serve(mover, sync)
        call.output.write("the nodes share no connections: see cloudvip_sync_connections\n")
    else:
        call.output.write("".join(f"{line}\n" for line in kernel.apply(mover, remove=command == "remove")))
    return 0

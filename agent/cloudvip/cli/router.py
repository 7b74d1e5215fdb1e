# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip router`: manage a router's routes, its nftables table and its connection sync."""

from typing import Callable, Dict, List

from cloudvip.cli.handlers import Invocation
from cloudvip.core.mover import Mover
from cloudvip.core.router import kernel
from cloudvip.core.router.settings import routing_of
from cloudvip.core.router.sync import serve
from cloudvip.core.router.watch import watch

_CHANGES: Dict[str, Callable[[Mover], List[str]]] = {
    "apply": kernel.apply,
    "close": kernel.disable_forwarding,
    "remove": kernel.remove,
}


def run(call: Invocation) -> int:
    """Run a subcommand of `cloudvip router`, and return the exit status."""
    mover, command = call.mover, call.options.subcommand
    if command == "watch":
        watch(mover)
    if command == "sync":
        sync = routing_of(mover.config()).sync
        if sync:
            serve(mover, sync)
        call.output.write("the nodes share no connections: see cloudvip_sync_connections\n")
    else:
        call.output.write("".join(f"{line}\n" for line in _CHANGES[command](mover)))
    return 0

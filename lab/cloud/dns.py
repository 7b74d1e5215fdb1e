# SPDX-License-Identifier: GPL-3.0-or-later
"""The VCN's DNS resolver: a stub that injects faults and forwards all other queries to a real server."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable
from typing import cast

from dns import exception, message, rcode

from lab.cloud.faults import Faults
from lab.cloud.names import USER

QUERY = "QUERY"
_RCODES = {"NXDOMAIN": rcode.NXDOMAIN, "REFUSED": rcode.REFUSED}
_MAX_MESSAGE = 65535
_PATIENCE = 10.0
"""Seconds to wait for the real DNS server. Clients time out much earlier."""


class Dns(asyncio.DatagramProtocol):
    """Serves DNS on one socket. `ask` returns a socket to the real server; `identify` maps an address to a node."""

    def __init__(self, faults: Faults, identify: Callable[[str], str | None], ask: Callable[[], socket.socket]) -> None:
        self._faults = faults
        self._identify = identify
        self._ask = ask
        self._tasks: set[asyncio.Task[None]] = set()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.DatagramTransport", transport)

    def datagram_received(self, data: bytes, client: tuple[str, int]) -> None:
        task = asyncio.create_task(self._serve(data, client))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _serve(self, query: bytes, client: tuple[str, int]) -> None:
        try:
            response = message.make_response(message.from_wire(query, question_only=True), recursion_available=True)
            name = response.question[0].name.to_text(omit_final_dot=True)
        except (exception.DNSException, IndexError):
            return
        wait, fault = self._faults.take("dns", QUERY, name, self._identify(client[0]) or USER)
        if wait > 0:
            await self._faults.sleep(wait)
        if fault is None:
            if answer := await self._forward(query):
                self._transport.sendto(answer, client)
        elif fault.effect == "status":
            response.set_rcode(_RCODES.get(fault.code or "", rcode.SERVFAIL))
            self._transport.sendto(response.to_wire(), client)

    async def _forward(self, query: bytes) -> bytes | None:
        with self._ask() as server:
            loop = asyncio.get_running_loop()
            try:
                await loop.sock_sendall(server, query)
                return await asyncio.wait_for(loop.sock_recv(server, _MAX_MESSAGE), _PATIENCE)
            except OSError:  # includes a timeout, and a server that is down
                return None


async def serve(
    listener: socket.socket,
    faults: Faults,
    identify: Callable[[str], str | None],
    ask: Callable[[], socket.socket],
) -> None:
    """Serve DNS queries on the bound socket until cancelled."""
    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(
        lambda: Dns(faults, identify, ask), sock=listener
    )
    try:
        await asyncio.Event().wait()
    finally:
        transport.close()

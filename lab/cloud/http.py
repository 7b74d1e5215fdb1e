# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP serving of the lab's APIs: uvicorn's settings, the request log, and aborting connections."""

from __future__ import annotations

import asyncio
import contextlib
import socket
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, cast

import uvicorn
from starlette.types import ASGIApp, Message, Receive, Scope, Send
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

HANG_UP = "lab.hang_up"
"""Name of an ASGI extension whose `call` aborts the connection without a response."""
CALLER = "lab.caller"
"""Key in the ASGI scope's state: the name of the calling instance, or USER."""


class Protocol(HttpToolsProtocol):
    """uvicorn's HTTP protocol, extended with HANG_UP."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        # uvicorn sends the headers and the body separately. Without TCP_NODELAY, the body waits 40 ms for the peer's
        # delayed ACK. asyncio only sets the option for listeners that were created with an explicit protocol number.
        connection = transport.get_extra_info("socket")
        if connection.family != socket.AF_UNIX:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        super().connection_made(cast("asyncio.Transport", transport))

    def on_message_begin(self) -> None:
        super().on_message_begin()
        self.scope["extensions"] = {HANG_UP: {"call": self.transport.abort}}


class Server(uvicorn.Server):
    """uvicorn without its signal handlers: a program that runs several servers handles signals once, by itself."""

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        yield


def server(app: ASGIApp, certificate: Path | None = None, key: Path | None = None) -> Server:
    """Return a uvicorn server for `app`, with TLS if a certificate is given. The caller provides the sockets.

    Proxy headers are off: the metadata service identifies its callers by the address of the connection, and refuses
    forwarded requests itself.
    """
    return Server(
        uvicorn.Config(
            app,
            http=Protocol,
            ws="none",
            lifespan="off",
            proxy_headers=False,
            server_header=False,
            # FaultMiddleware adds the Date header, so that it can skew the clock.
            date_header=False,
            access_log=False,
            log_config=None,
            ssl_certfile=certificate,
            ssl_keyfile=key,
            timeout_keep_alive=60,
            # Requests that hang on purpose must not keep the server from stopping.
            timeout_graceful_shutdown=1,
        )
    )


class Events:
    """ASGI middleware that reports each request as an event: its caller, path, status and monotonic times in ns.

    The status is 0 when the connection ended without an answer.
    """

    def __init__(
        self,
        app: ASGIApp,
        report: Callable[[dict[str, Any]], None],
        service_of: Callable[[str], str],
        identify: Callable[[Scope], str],
    ) -> None:
        self._app = app
        self._report = report
        self._service_of = service_of
        self._identify = identify

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        started = time.monotonic_ns()
        status = 0
        reported = False
        scope.setdefault("state", {})[CALLER] = self._identify(scope)

        def report() -> None:
            nonlocal reported
            reported = True
            self._report(
                {
                    "kind": "api",
                    "service": self._service_of(scope["path"]),
                    "method": scope["method"],
                    "path": scope["path"],
                    "status": status,
                    "instance": scope["state"][CALLER],
                    "started": started,
                    "ended": time.monotonic_ns(),
                }
            )

        async def observed(message: Message) -> None:
            nonlocal status
            if message["type"] == "http.response.start":
                status = message["status"]
            elif not message.get("more_body", False):
                # Log the request before sending the end of the response, so that a client that has its response always
                # finds the request in the event log.
                report()
            await send(message)

        try:
            await self._app(scope, receive, observed)
        finally:
            if not reported:
                report()


def caller_by_address(identify: Callable[[str], str | None], unknown: str) -> Callable[[Scope], str]:
    """Return a function that maps a request's ASGI scope to the caller's name, by the source address."""

    def by_address(scope: Scope) -> str:
        client = scope.get("client")
        return (identify(client[0]) if client else None) or unknown

    return by_address

# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio
from typing import Any

import pytest
from starlette.types import Message, Receive, Scope, Send

from lab.cloud.http import Events, caller_by_address

HEAD: Message = {"type": "http.response.start", "status": 204, "headers": []}
TAIL: Message = {"type": "http.response.body", "body": b""}


def events_of(app: Any, sent: list[Message]) -> list[dict[str, Any]]:
    """Send one request from vr1 through the middleware, and return the events.

    `sent` collects the response's messages and the events in the order in which they occur.
    """
    events: list[dict[str, Any]] = []

    def report(event: dict[str, Any]) -> None:
        events.append(event)
        sent.append(event)

    async def receive() -> Message:
        return {"type": "http.disconnect"}

    async def send(message: Message) -> None:
        sent.append(message)

    identify = caller_by_address({"10.0.0.5": "vr1"}.get, "user")
    middleware = Events(app, report, lambda path: path.strip("/"), identify)
    scope = {"type": "http", "method": "GET", "path": "/imds", "client": ("10.0.0.5", 1)}
    asyncio.run(middleware(scope, receive, send))
    return events


def test_the_event_of_a_request_is_reported_before_the_response_is_complete() -> None:
    async def app(_scope: Scope, _receive: Receive, send: Send) -> None:
        await send(HEAD)
        await send(TAIL)

    sent: list[Message] = []
    (event,) = events_of(app, sent)
    assert sent == [HEAD, event, TAIL]
    assert (event["service"], event["instance"], event["status"]) == ("imds", "vr1", 204)


def test_a_request_without_an_answer_is_reported_with_status_0() -> None:
    async def app(_scope: Scope, _receive: Receive, _send: Send) -> None:
        pass

    assert [e["status"] for e in events_of(app, [])] == [0]


def test_a_request_whose_handler_raises_is_reported_with_status_0() -> None:
    async def app(_scope: Scope, _receive: Receive, _send: Send) -> None:
        raise RuntimeError("crash")

    sent: list[Message] = []
    with pytest.raises(RuntimeError, match="crash"):
        events_of(app, sent)
    assert [m["status"] for m in sent] == [0]


def test_a_request_from_an_unknown_source_address_is_attributed_to_the_default_caller() -> None:
    by_address = caller_by_address({"10.0.0.5": "vr1"}.get, "user")
    assert by_address({"client": ("10.0.0.5", 1)}) == "vr1"
    assert by_address({"client": ("192.0.2.1", 1)}) == "user"
    assert by_address({"client": None}) == "user"

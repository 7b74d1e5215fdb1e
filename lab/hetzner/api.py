# SPDX-License-Identifier: GPL-3.0-or-later
"""Hetzner's API for `hcloud floating-ip describe`, `assign`, `unassign` and `delete`, and its rate limit."""

from __future__ import annotations

import json
import math
import re
import time
from collections.abc import Callable, Mapping
from typing import Any

from starlette.requests import ClientDisconnect, Request
from starlette.responses import JSONResponse, Response
from starlette.types import ASGIApp, Receive, Scope, Send

from lab.cloud.faults import FaultMiddleware, Faults
from lab.cloud.http import Events, caller_by_address
from lab.cloud.names import USER
from lab.hetzner.project import HetznerError, Project, Resource

# The emulated API's token. It has 64 characters, like a real Hetzner token.
TOKEN = "LabTokenOfTheEmulatedHetznerCloudThatIsNoSecretAndOpensNoProject"
HOURLY_LIMIT = 3600
_READ = re.compile(r"/v1/(?P<kind>action|floating_ip|server)s(?:/(?P<id>\d+))?")
_MOVE = re.compile(r"/v1/floating_ips/(?P<id>\d+)/actions/(?P<command>assign|unassign)")
_DELETE = re.compile(r"/v1/floating_ips/(?P<id>\d+)")
_CODES = {
    401: "unauthorized",
    403: "forbidden",
    404: "not_found",
    423: "locked",
    429: "rate_limit_exceeded",
    503: "unavailable",
}


class RateLimit:
    """A project's rate limit: a token bucket that refills by one request per second."""

    def __init__(self) -> None:
        self.refill()

    def refill(self) -> None:
        self._left = float(HOURLY_LIMIT)
        self._counted = time.monotonic()

    def take(self) -> None:
        """Count a request. Raises HetznerError if the bucket is empty."""
        now = time.monotonic()
        self._left, self._counted = min(HOURLY_LIMIT, self._left + now - self._counted), now
        if self._left < 1:
            raise HetznerError(429, _CODES[429], f"limit of {HOURLY_LIMIT} requests per hour reached")
        self._left -= 1

    def headers(self) -> dict[str, str]:
        return {
            "RateLimit-Limit": str(HOURLY_LIMIT),
            "RateLimit-Remaining": str(math.floor(self._left)),
            "RateLimit-Reset": str(math.ceil(time.time() + HOURLY_LIMIT - self._left)),
        }


def _error(code: str, message: str) -> dict[str, Any]:
    return {"error": {"code": code, "message": message, "details": None}}


def _injected(status: int, code: str | None, message: str) -> tuple[bytes, bytes]:
    return b"application/json", json.dumps(_error(code or _CODES.get(status, "server_error"), message)).encode()


def _find(resources: Mapping[int, Resource], kind: str, key: int) -> Resource:
    if key not in resources:
        raise HetznerError(404, _CODES[404], f"{kind} with ID '{key}' not found")
    return resources[key]


def _read(project: Project, kind: str, key: str | None, request: Request) -> dict[str, Any]:
    resources = {
        "action": project.actions,
        "floating_ip": project.describe_floating_ips(),
        "server": project.describe_servers(),
    }[kind]
    if key is not None:
        return {kind: _find(resources, kind, int(key))}
    found = list(resources.values())
    for field in ("id", "name"):
        if wanted := request.query_params.getlist(field):
            found = [each for each in found if str(each.get(field)) in wanted]
    return {f"{kind}s": found}


def _server(project: Project, body: bytes) -> int:
    """Return the ID of the server that the body of an assignment names. Raises HetznerError."""
    try:
        key = int(json.loads(body)["server"])
    except (ValueError, KeyError, TypeError) as error:
        raise HetznerError(400, "invalid_input", "invalid input in field 'server'") from error
    _find(project.describe_servers(), "server", key)
    return key


async def _answer(project: Project, request: Request, body: bytes) -> tuple[int, dict[str, Any]]:
    """Return the status and the body of the response. Raises HetznerError."""
    if request.method == "GET" and (call := _READ.fullmatch(request.url.path)):
        return 200, _read(project, call["kind"], call["id"], request)
    if request.method == "POST" and (call := _MOVE.fullmatch(request.url.path)):
        floating_ip = _find(project.describe_floating_ips(), "floating_ip", int(call["id"]))
        server = _server(project, body) if call["command"] == "assign" else None
        return 201, {"action": project.assign(floating_ip["id"], server)}
    if request.method == "DELETE" and (call := _DELETE.fullmatch(request.url.path)):
        await project.delete(_find(project.describe_floating_ips(), "floating_ip", int(call["id"]))["id"])
        return 204, {}
    raise HetznerError(404, _CODES[404], f"the lab does not emulate {request.method} {request.url.path}")


def create_api(
    project: Project,
    limit: RateLimit,
    faults: Faults,
    report: Callable[[dict[str, Any]], None],
    identify: Callable[[str], str | None],
) -> ASGIApp:
    """Create the API. `report` gets an event for each request; `identify` maps an address to its instance."""

    async def serve(scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope, receive)
        try:
            if request.headers.get("authorization") != f"Bearer {TOKEN}":
                raise HetznerError(401, _CODES[401], "unable to authenticate")
            limit.take()
            status, content = await _answer(project, request, await request.body())
        except HetznerError as error:
            status = error.status
            content = _error(error.code, error.message)
        except ClientDisconnect:
            return
        headers = limit.headers()
        response = JSONResponse(content, status, headers) if content else Response(None, status, headers)
        await response(scope, receive, send)

    faulty = FaultMiddleware(serve, faults, lambda _: "api", error_body=_injected)
    return Events(faulty, report, lambda _: "api", caller_by_address(identify, USER))

# SPDX-License-Identifier: GPL-3.0-or-later
"""An emulation of Nova's power API: a server's state, `os-stop` and `os-start`.

The real Nova would need a hypervisor. Keystone's real middleware still authenticates the requests.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import uuid
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any, NamedTuple

from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route
from starlette.types import ASGIApp

from lab.cloud.faults import FaultMiddleware, Faults
from lab.cloud.http import Events, caller_by_address
from lab.cloud.names import USER
from lab.cloud.power import SlowPower
from lab.openstack.metadata import Server
from lab.site import PowerAction, State

VERSION = "/v2.1"
_SECONDS = 10
# Maps a machine's state to the status, vm_state and task_state that Nova reports.
_STATES: Mapping[State, tuple[str, str, str | None]] = {
    "RUNNING": ("ACTIVE", "active", None),
    "STOPPING": ("ACTIVE", "active", "powering-off"),
    "STOPPED": ("SHUTOFF", "stopped", None),
    "STARTING": ("SHUTOFF", "stopped", "powering-on"),
}
# For each server action: the required state, the transitional state, and the machine's power action.
_ACTIONS: Mapping[str, tuple[State, State, PowerAction]] = {
    "os-stop": ("RUNNING", "STOPPING", "STOP"),
    "os-start": ("STOPPED", "STARTING", "START"),
}


class Caller(NamedTuple):
    """The project and the roles of a request's token."""

    project_id: str
    roles: frozenset[str]


class RefusedError(Exception):
    """A rejected request, with Nova's error response."""

    def __init__(self, status: int, kind: str, message: str) -> None:
        self.response = JSONResponse({kind: {"code": status, "message": message}}, status)


class Gate:
    """A client of the helper process `cloudvip_gate`, which validates a request's token with Keystone's middleware."""

    def __init__(self, address: tuple[str, int]) -> None:
        self._address = address

    def admit(self, method: str, path: str, token: str) -> Caller:
        """Authenticate a request, and return its caller. Raises RefusedError."""
        connection = http.client.HTTPConnection(*self._address, timeout=_SECONDS)
        with contextlib.closing(connection):
            connection.request(method, path, headers={"X-Auth-Token": token} if token else {})
            answer = connection.getresponse()
            if answer.status != 200:
                raise RefusedError(answer.status, "error", "The request you have made requires authentication.")
            return Caller(answer.headers["X-Project-Id"], frozenset(answer.headers["X-Roles"].split(",")))


class Compute:
    """The servers' power states. `power` begins a machine's action, and `set_state` reports the outcome."""

    def __init__(self, servers: Iterable[Server], power: Callable[[str, PowerAction], Awaitable[None]]) -> None:
        self._servers = {server.id: server for server in servers}
        self._states: dict[str, State] = {server.name: "RUNNING" for server in self._servers.values()}
        self._statuses: dict[str, str] = {}
        self._power = power
        self.slow = SlowPower()

    def know(self, servers: Iterable[Server]) -> None:
        """Add or replace the descriptions of these servers, without changing their power states."""
        self._servers.update({server.id: server for server in servers})

    def set_state(self, name: str, state: State) -> None:
        """Record a machine's new power state."""
        self._states[name] = state

    def set_status(self, name: str, status: str) -> None:
        """Give a server a status in which Nova refuses both actions, such as PAUSED or SHELVED."""
        self._statuses[name] = status

    def _described(self, name: str) -> tuple[str, str, str | None]:
        status = self._statuses.get(name)
        return (status, status.lower(), None) if status else _STATES[self._states[name]]

    def show(self, caller: Caller, server_id: str) -> dict[str, Any]:
        """A server as Nova describes it. Raises RefusedError."""
        server = self._find(caller, server_id)
        status, vm_state, task = self._described(server.name)
        return {
            "id": server.id,
            "name": server.name,
            "tenant_id": server.project_id,
            "status": status,
            "OS-EXT-STS:vm_state": vm_state,
            "OS-EXT-STS:task_state": task,
            "OS-EXT-STS:power_state": 4 if status == "SHUTOFF" else 1,
        }

    async def act(self, caller: Caller, server_id: str, body: object) -> None:
        """Begin the server action in the request's body. Raises RefusedError."""
        server = self._find(caller, server_id)
        (name,) = body if isinstance(body, dict) and len(body) == 1 else ("",)
        if name not in _ACTIONS:
            raise RefusedError(400, "badRequest", f"There is no such action: {name}")
        short = name.removeprefix("os-")
        if caller.roles.isdisjoint({"member", "admin"}):
            text = f"Policy doesn't allow os_compute_api:servers:{short} to be performed."
            raise RefusedError(403, "forbidden", text)
        needed, next_state, action = _ACTIONS[name]
        if self._states[server.name] != needed or server.name in self._statuses:
            _, vm_state, task = self._described(server.name)
            where = f"task_state {task}" if task else f"vm_state {vm_state}"
            text = f"Cannot '{short}' instance {server.id} while it is in {where}"
            raise RefusedError(409, "conflictingRequest", text)
        self.set_state(server.name, next_state)
        await self.slow.carry_out(server.name, lambda: self._power(server.name, action))

    def _find(self, caller: Caller, server_id: str) -> Server:
        server = self._servers.get(server_id)
        if server is None or server.project_id != caller.project_id:
            raise RefusedError(404, "itemNotFound", f"Instance {server_id} could not be found.")
        return server


def create_compute(
    compute: Compute,
    admit: Callable[[str, str, str], Caller],
    faults: Faults,
    report: Callable[[dict[str, Any]], None],
    servers: Mapping[str, Server],
) -> ASGIApp:
    """Create the compute API. `servers` maps source addresses to servers, to name the caller in faults and events."""

    def identify(address: str) -> str | None:
        return servers[address].name if address in servers else None

    async def server(request: Request) -> Response:
        response = await answer(request)
        response.headers["x-openstack-request-id"] = f"req-{uuid.uuid4()}"
        return response

    async def answer(request: Request) -> Response:
        try:
            token = request.headers.get("x-auth-token", "")
            caller = await run_in_threadpool(admit, request.method, request.url.path, token)
            if request.method == "POST":
                await compute.act(caller, request.path_params["id"], json.loads(await request.body() or b"null"))
                return Response(status_code=202)
            return JSONResponse({"server": compute.show(caller, request.path_params["id"])})
        except RefusedError as refusal:
            return refusal.response

    def versions(request: Request) -> Response:
        links = [{"rel": "self", "href": f"{str(request.base_url).rstrip('/')}{VERSION}/"}]
        return JSONResponse({"versions": [{"id": VERSION[1:], "status": "CURRENT", "links": links}]})

    path = f"{VERSION}/servers/{{id}}"
    routes = [Route("/", versions), Route(path, server), Route(f"{path}/action", server, methods=["POST"])]
    app = Starlette(routes=routes)
    return Events(FaultMiddleware(app, faults, _service_of), report, _service_of, caller_by_address(identify, USER))


def _service_of(_path: str) -> str:
    return "api"

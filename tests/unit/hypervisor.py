# SPDX-License-Identifier: GPL-3.0-or-later
"""An emulated Nova API behind a real Keystone. Its servers have a power state, but no virtual machines."""

from __future__ import annotations

import asyncio
import contextlib
import json
import threading
import urllib.error
import urllib.request
from collections.abc import Iterator, Mapping
from typing import Any

from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.openstack.compute import VERSION, Compute, create_compute
from lab.openstack.metadata import Server
from lab.openstack.plane import Plane
from lab.openstack.process import url
from lab.site import PowerAction, State

SERVERS = {"n1": "11111111-1111-4111-8111-111111111111", "n2": "22222222-2222-4222-8222-222222222222"}


class _Faults(Faults):
    """Faults that also put the API's clock ahead by `ahead` seconds."""

    ahead = 0.0

    def shift(self, caller: str) -> float:
        del caller
        return self.ahead


class Hypervisor:
    """Completes each accepted power action after `seconds` (None: never), on a clock that only `advance` moves."""

    def __init__(self, plane: Plane) -> None:
        self.plane = plane
        self.url = url(plane.compute) + VERSION
        self._project_id = str(plane.connect("member").current_project_id)
        self.faults = _Faults()
        self.events: list[dict[str, Any]] = []
        self.reset()

    def reset(self, servers: Mapping[str, str] = SERVERS) -> None:
        """Start all servers, and clear the recorded actions and faults. `servers` maps names to IDs."""
        known = [Server(number, name, self._project_id, ()) for name, number in servers.items()]
        self.compute = Compute(known, self._power)
        self.actions: list[tuple[str, PowerAction]] = []
        self.seconds: float | None = 0
        self._now = 0.0
        self._due: list[tuple[float, str, State]] = []
        self.faults.clear()
        self.faults.ahead = 0.0
        self.events.clear()

    async def _power(self, name: str, action: PowerAction) -> None:
        self.actions.append((name, action))
        if self.seconds is not None:
            self.after(self.seconds, name, "STOPPED" if action == "STOP" else "RUNNING")

    def after(self, seconds: float, name: str, state: State) -> None:
        """Schedule a server to reach `state` after `seconds`."""
        self._due.append((self._now + seconds, name, state))
        self.advance(0)

    def advance(self, seconds: float) -> None:
        """Advance the clock, and apply the state changes that are due."""
        self._now += seconds
        due, self._due = self._due, []
        for when, name, state in due:
            if when <= self._now:
                self.set_state(name, state)
            else:
                self._due.append((when, name, state))

    def set_state(self, name: str, state: State) -> None:
        self.compute.set_state(name, state)

    def fault(self, **fault: Any) -> None:
        """Add a fault, given in the JSON format of lab.cloud.faults."""
        self.faults.add(Fault.from_json(fault))

    def credential(self, cloud: str) -> dict[str, str]:
        """Return an application credential in the form in which the nodes store it."""
        connection = self.plane.connect(cloud)
        auth: Any = connection.session.auth
        number = auth.get_access(connection.session).application_credential_id
        auth_url = connection.config.auth["auth_url"]
        return {"auth_url": auth_url, "endpoint": self.url, "id": number, "secret": cloud}

    # -- requests of a client ------------------------------------------------------------------------------------------

    def token(self, cloud: str) -> str:
        return str(self.plane.connect(cloud).auth_token)

    def get(self, name: str, cloud: str = "power") -> int:
        """Request a server's details, and return the HTTP status."""
        return self._ask(name, cloud)[0]

    def state(self, name: str) -> tuple[str, str | None]:
        """A server's status and task."""
        found = json.loads(self._ask(name, "power")[1])["server"]
        return found["status"], found["OS-EXT-STS:task_state"]

    def post(self, name: str, action: str, cloud: str = "power") -> int:
        """Request a power action, and return the HTTP status."""
        return self._ask(name, cloud, "/action", json.dumps({action: None}).encode())[0]

    def _ask(self, name: str, cloud: str, path: str = "", data: bytes | None = None) -> tuple[int, bytes]:
        headers = {"X-Auth-Token": self.token(cloud)} if cloud else {}
        request = urllib.request.Request(f"{self.url}/servers/{SERVERS[name]}{path}", data, headers)
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as error:
            return error.code, error.read()


@contextlib.contextmanager
def running(plane: Plane) -> Iterator[Hypervisor]:
    """Serve the Nova API in a thread, at the address in Keystone's catalogue."""
    hypervisor = Hypervisor(plane)

    async def app(scope: Any, receive: Any, send: Any) -> None:
        # Build the application for each request, because `reset` replaces `hypervisor.compute`.
        await create_compute(hypervisor.compute, plane.gate.admit, hypervisor.faults, hypervisor.events.append, {})(
            scope, receive, send
        )

    served = server(app)
    thread = threading.Thread(target=asyncio.run, args=(served.serve([plane.compute]),), name="nova")
    thread.start()
    try:
        yield hypervisor
    finally:
        served.should_exit = True
        thread.join()

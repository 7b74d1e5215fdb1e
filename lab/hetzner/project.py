# SPDX-License-Identifier: GPL-3.0-or-later
"""A project in Hetzner Cloud: its servers, its floating IPs, and the asynchronous actions that move them."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from lab.topology import Topology

Resource = dict[str, Any]

# The seconds that assigning or unassigning a floating IP takes. Hetzner publishes no figure; with this one, `hcloud`
# has to poll more than once.
ACTION_SECONDS = 0.8
_FIRST_SERVER = 51000001
_FIRST_FLOATING_IP = 72000001
_FIRST_ACTION = 9000000001
# The host parts of the floating IPs' addresses, in each subnet that the topology file marks as `outside`.
_FLOATING_HOSTS = range(11, 19)


@dataclass(eq=False)
class HetznerError(Exception):
    """A refused request."""

    status: int
    code: str
    message: str


def _now() -> str:
    return datetime.now(UTC).isoformat(timespec="seconds")


class Project:
    """A Hetzner project in which every node and client is a server. The floating IPs exist from the start, unassigned.

    :param on_change: awaited after each change of `assigned`
    """

    def __init__(self, shape: Topology, on_change: Callable[[], Awaitable[None]]) -> None:
        addresses = [subnet.cidr[host] for subnet in shape.subnets if subnet.outside for host in _FLOATING_HOSTS]
        self.servers = dict(enumerate(shape.instances, _FIRST_SERVER))
        self.addresses = dict(enumerate(addresses, _FIRST_FLOATING_IP))
        # The server's ID for each floating IP that has one.
        self.assigned: dict[int, int] = {}
        self._deleted: set[int] = set()
        self.actions: dict[int, Resource] = {}
        self._on_change = on_change
        self._running: set[asyncio.Task[None]] = set()

    def load(self, assigned: Mapping[int, int]) -> None:
        """Reset the floating IPs to the servers in `assigned`, restore deleted ones, and cancel running API actions."""
        for task in self._running:
            task.cancel()
        self.actions.clear()
        self._deleted.clear()
        self.assigned = dict(assigned)

    def describe_servers(self) -> dict[int, Resource]:
        return {key: {"id": key, "name": server.name} for key, server in self.servers.items()}

    def describe_floating_ips(self) -> dict[int, Resource]:
        return {
            key: {
                "id": key,
                "name": f"vip{key - _FIRST_FLOATING_IP + 1}",
                "type": "ipv4",
                "ip": str(address),
                "server": self.assigned.get(key),
            }
            for key, address in self.addresses.items()
            if key not in self._deleted
        }

    async def delete(self, floating_ip: int) -> None:
        self._deleted.add(floating_ip)
        self.assigned.pop(floating_ip, None)
        await self._on_change()

    def assign(self, floating_ip: int, server: int | None) -> Resource:
        """Start the action that assigns a floating IP, or unassigns it if `server` is None, and return the action.

        An action locks the floating IP and the server. Reads show the old server until it ends. Raises HetznerError.
        """
        resources = [{"id": floating_ip, "type": "floating_ip"}]
        if server is not None:
            resources.append({"id": server, "type": "server"})
        running = (action for action in self.actions.values() if action["status"] == "running")
        if locked := [each["type"] for action in running for each in action["resources"] if each in resources]:
            raise HetznerError(423, "locked", f"cannot perform operation because {locked[0]} is locked")
        # Hetzner's API description lists this error, but does not say when it is sent.
        if server is not None and self.assigned.get(floating_ip) == server:
            raise HetznerError(422, "floating_ip_assigned", "floating IP is already assigned")
        key = _FIRST_ACTION + len(self.actions)
        action = self.actions[key] = {
            "id": key,
            "command": "unassign_floating_ip" if server is None else "assign_floating_ip",
            "status": "running",
            "progress": 0,
            "started": _now(),
            "finished": None,
            "resources": resources,
            "error": None,
        }
        task = asyncio.create_task(self._finish(action, floating_ip, server))
        self._running.add(task)
        task.add_done_callback(self._running.discard)
        return action

    async def _finish(self, action: Resource, floating_ip: int, server: int | None) -> None:
        await asyncio.sleep(ACTION_SECONDS)
        if server is None or floating_ip in self._deleted:
            self.assigned.pop(floating_ip, None)
        else:
            self.assigned[floating_ip] = server
        action.update(status="success", progress=100, finished=_now())
        await self._on_change()

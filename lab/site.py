# SPDX-License-Identifier: GPL-3.0-or-later
"""The interfaces between the lab's daemon and a site, which is the nodes' environment: a cloud or a plain network."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal, Protocol

from lab.cloud.faults import Fault
from lab.fabric.view import Port
from lab.topology import Topology

PowerAction = Literal["START", "STOP", "SOFTSTOP", "RESET", "SOFTRESET"]
State = Literal["STOPPED", "STARTING", "RUNNING", "STOPPING"]


class Host(Protocol):
    """The methods of the lab's daemon that an emulated cloud or network calls."""

    def event(self, event: dict[str, Any]) -> None:
        """Add an event to the lab's event log."""

    async def follow(self) -> None:
        """Plug and unplug each running node's interfaces to match the list that `Site.ports` returns."""

    async def power(self, instance: str, action: PowerAction) -> None:
        """Begin a power action. The daemon reports the outcome through `Site.set_state`."""

    async def reshape(self, shape: Topology) -> None:
        """Start booting the topology's new nodes, and remove the nodes that it no longer has."""


class Fabric(Protocol):
    """The operations that disconnect nodes and clients from the network."""

    async def silence(self, instance: str, *, silent: bool) -> None:
        """Drop, or stop dropping, all traffic of an instance, as if the machine had no power."""

    async def cut(self, pairs: set[tuple[str, str]], *, cut: bool) -> None:
        """Cut (or heal) every path from the first instance of each pair to the second, all in one step."""

    async def set_link(self, instance: str, interface: str, *, up: bool) -> None:
        """Pull or plug an interface's cable: the instance sees its carrier go or come. Raises ValueError."""

    async def unplug(self, port: Port) -> None:
        """Remove a port's link, as when its instance is powered off. Does nothing if the link is already gone."""

    def close(self) -> None: ...


@dataclass(frozen=True)
class Service:
    """An essential server of the lab. `run` completes when the server exits, and `end` stops it."""

    name: str
    run: Awaitable[object]
    end: Callable[[], object]


class Site(Protocol):
    @property
    def fabric(self) -> Fabric: ...

    async def start(self) -> None:
        """Build the network and plug the clients."""

    async def services(self) -> list[Service]:
        """Start and return the site's servers, such as its API, metadata service and DNS."""

    def ports(self, instance: str) -> Sequence[Port]:
        """Return the interfaces that a node or a client should currently have."""

    def prepare(self, node: str, root: Path) -> None:
        """Write the files that this cloud would provide, such as resolv.conf, to a node's disk before it boots."""

    async def plug(self, port: Port, pid: int) -> None:
        """Give a node, whose init has this pid, one of its interfaces."""

    async def floating(self) -> list[dict[str, Any]]:
        """Return the floating addresses, each with its current holder."""

    def ids(self) -> list[tuple[str, str]]:
        """The ID and the name of each object in the cloud."""

    def check(self, fault: Fault) -> None:
        """Raise ValueError, with the reason, if this emulated cloud or network does not support the injected fault."""

    def set_state(self, node: str, state: State) -> None:
        """Record a node's new power state."""

    async def reset(self) -> None:
        """Reset the cloud's objects to the topology's initial state."""

    async def export(self) -> Any:
        """Return a comparable, picklable copy of the cloud's objects.

        Raises LabError while a power action is pending.
        """

    async def load(self, exported: Any) -> None:
        """Replace the cloud's objects with an export of the same topology. All nodes are off. Raises LabError."""

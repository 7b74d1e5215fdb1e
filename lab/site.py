# SPDX-License-Identifier: GPL-3.0-or-later
"""What a lab's nodes are plugged into, whatever it is: a region of a cloud or a plain network."""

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
    """What a site needs of the lab that it is in."""

    def event(self, event: dict[str, Any]) -> None:
        """Remember what happened."""

    async def follow(self) -> None:
        """Give every running node the interfaces that it is to have by now."""

    async def power(self, instance: str, action: PowerAction) -> None:
        """Begin a power action. Its outcome is told by `Site.set_state`."""

    async def reshape(self, shape: Topology) -> None:
        """Begin to boot the nodes that are new, and remove those that are gone."""


class Fabric(Protocol):
    """What can happen to the links of nodes and clients."""

    async def silence(self, instance: str, *, silent: bool) -> None:
        """Let nothing in or out of an instance: what the network sees of a machine without power."""

    async def cut(self, sources: list[str], targets: list[str], *, cut: bool) -> None:
        """Cut (or heal) every path from the instances `sources` to the instances `targets`, in that direction."""

    async def set_link(self, instance: str, interface: str, *, up: bool) -> None:
        """Pull or plug an interface's cable: the instance sees its carrier go or come. Raises ValueError."""

    async def unplug(self, port: Port) -> None:
        """Take a link away, as when its instance is powered off. One that is gone already is fine."""

    def close(self) -> None: ...


@dataclass(frozen=True)
class Service:
    """A part that the lab cannot be without: `run` ends when the part does, and `end` has it end."""

    name: str
    run: Awaitable[object]
    end: Callable[[], object]


class Site(Protocol):
    @property
    def fabric(self) -> Fabric: ...

    async def start(self) -> None:
        """Build the network and plug the clients."""

    async def services(self) -> list[Service]:
        """What is to be served there, from now on."""

    def ports(self, instance: str) -> Sequence[Port]:
        """The interfaces that a node or a client is to have by now."""

    def prepare(self, node: str, root: Path) -> None:
        """Write what a node finds on its disk, before it boots."""

    async def plug(self, port: Port, pid: int) -> None:
        """Give a node, whose init has this pid, one of its interfaces."""

    async def floating(self) -> list[dict[str, Any]]:
        """The addresses that may move from node to node, and where each of them is."""

    def ids(self) -> list[tuple[str, str]]:
        """The ID and the name of each object in the cloud."""

    def check(self, fault: Fault) -> None:
        """Raises ValueError, with the reason, for a fault that cannot happen there."""

    def set_state(self, node: str, state: State) -> None:
        """Hear what became of a node's power."""

    async def reset(self) -> None:
        """Back to what the topology says."""

    async def export(self) -> Any:
        """A comparable, picklable copy of the cloud's objects. Raises LabError while a power action is delayed."""

    async def load(self, exported: Any) -> None:
        """Replace the cloud's objects with an export of the same topology. All nodes are off. Raises LabError."""

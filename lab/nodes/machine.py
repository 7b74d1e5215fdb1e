# SPDX-License-Identifier: GPL-3.0-or-later
"""A node treated as a virtual machine: power on and off, shutdown, freeze and hang."""

from __future__ import annotations

import asyncio
import functools
import logging
from collections.abc import Callable

from lab.fabric.view import Port
from lab.nodes import inside, podman
from lab.site import Site, State
from lab.topology import Instance

log = logging.getLogger("lab")


class Machine:
    """One node. `on_state` is called at every change of state, also if the node powers off or crashes by itself.

    :param has_realtime_share: whether the node gets CPU time for real-time processes, if the lab's cgroup has any
    """

    def __init__(
        self, node: Instance, site: Site, on_state: Callable[[str, State], None], *, has_realtime_share: bool = True
    ) -> None:
        self.node = node
        self._has_realtime_share = has_realtime_share
        self.state: State = "STOPPED"
        self._site = site
        self._on_state = on_state
        self._watcher: asyncio.Task[None] | None = None
        self._lock = asyncio.Lock()
        self._pid: int | None = None
        self._plugged: dict[str, Port] = {}
        self._plugging = asyncio.Lock()

    def _set(self, state: State) -> None:
        self.state = state
        self._on_state(self.node.name, state)

    async def power_on(self) -> None:
        """Boot; returns when systemd has been started. A node that runs stays as it is."""
        async with self._lock:
            if self.state != "RUNNING":
                await self._boot()

    async def _boot(self) -> None:
        """Boot the node; the caller holds the lock. If the boot fails, the node stays off."""
        name = self.node.name
        self._set("STARTING")
        try:
            pid, conmon = await podman.init(name, functools.partial(self._site.prepare, name))
        except BaseException:
            self._set("STOPPED")
            raise
        self._pid = pid
        try:
            await self.follow()
            await self._site.fabric.silence(name, silent=False)
            await podman.start(name)
        except BaseException:
            podman.end(pid)
            await self._end(pid, conmon)
            raise
        self._watcher = asyncio.create_task(self._watch(pid, conmon), name=f"watch-{name}")
        self._watcher.add_done_callback(self._watched)
        inside.register_init(name, pid)
        self._set("RUNNING")

    async def follow(self) -> None:
        """Plug the node's new VNICs, and unplug its removed ones. For a node that is off, its next boot does this.

        This does not take the power lock: a shutdown holds that lock while the node's services still call the cloud's
        API.
        """
        async with self._plugging:
            if self._pid is None:
                return
            wanted = {p.vnic_id: p for p in self._site.ports(self.node.name)}
            for vnic_id in self._plugged.keys() - wanted.keys():
                await self._site.fabric.unplug(self._plugged.pop(vnic_id))
            for port in (p for v, p in wanted.items() if v not in self._plugged):
                try:
                    await self._site.plug(port, self._pid)
                except Exception:
                    await self._site.fabric.unplug(port)
                    if podman.has_ended(self._pid):
                        return
                    raise
                self._plugged[port.vnic_id] = port

    async def _watch(self, pid: int, conmon: int) -> None:
        code = await self._end(pid, conmon)
        # Boot the node again if it exited for a reboot, unless the power lock is held: then a power-off is in progress,
        # which takes precedence.
        if code == podman.EXIT_REBOOT and not self._lock.locked():
            await self.power_on()

    def _watched(self, watcher: asyncio.Task[None]) -> None:
        """Log an exception of the task that waits for the node's exit, because nothing else awaits that task."""
        if not watcher.cancelled() and (error := watcher.exception()):
            log.error("%s did not end or reboot as it should: %s", self.node.name, error)

    async def _end(self, pid: int, conmon: int) -> int:
        """Wait until the node's process has ended, and tidy up. Returns its exit code."""
        await podman.gone(pid)
        inside.unregister_init(self.node.name)
        try:
            async with self._plugging:
                plugged, self._pid, self._plugged = self._plugged, None, {}
                for port in plugged.values():
                    await self._site.fabric.unplug(port)
            # Wait for conmon, whose last action unmounts the disk. It would otherwise do that during the node's next
            # boot.
            await podman.gone(conmon)
            return await podman.exit_code(self.node.name)
        finally:
            # Mark the node as stopped even after an error, so that it can be started again.
            self._set("STOPPED")

    async def power_off(self) -> None:
        """Cut the power. Drop the node's traffic first: the kernel keeps answering for 0.1 s after the kill."""
        async with self._lock:
            if self.state == "RUNNING":
                await self._site.fabric.silence(self.node.name, silent=True)
                await podman.kill(self.node.name)
                await self._ended()

    async def shut_down(self) -> None:
        """Shut the node down in an orderly way, and wait until it is off."""
        async with self._lock:
            if self.state == "RUNNING":
                self._set("STOPPING")
                try:
                    await podman.stop(self.node.name)
                except podman.NodeError:
                    # podman refused to stop the node, for example because it is paused. Restore the state, so that a
                    # power cut works.
                    if self._watcher and not self._watcher.done():
                        self._set("RUNNING")
                    raise
                await self._ended()

    async def _ended(self) -> None:
        if self._watcher:
            await self._watcher

    async def freeze(self) -> None:
        """Emulate a hypervisor stall: pause all processes, and drop all of the node's traffic."""
        await self._site.fabric.silence(self.node.name, silent=True)
        await self.hang()

    async def thaw(self) -> None:
        await self.unhang()
        await self._site.fabric.silence(self.node.name, silent=False)

    async def hang(self) -> None:
        """Pause the node's processes. Its kernel still answers ping, ARP and TCP handshakes."""
        inside.unregister_init(self.node.name)
        await podman.pause(self.node.name)

    async def unhang(self) -> None:
        await podman.unpause(self.node.name)
        if self._pid is not None:
            inside.register_init(self.node.name, self._pid)

    async def create(self, image: str) -> None:
        """Make the node's disk from `image`; the power is off afterwards."""
        await podman.create(self.node.name, image, self.node.cpus, has_realtime_share=self._has_realtime_share)

    async def rebuild(self, image: str) -> None:
        """Throw the disk away and make a fresh one from `image`; the power is off afterwards."""
        await self.power_off()
        await podman.remove(self.node.name)
        await self.create(image)

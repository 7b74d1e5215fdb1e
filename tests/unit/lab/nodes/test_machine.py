# SPDX-License-Identifier: GPL-3.0-or-later
"""Power transitions of a machine, with a fake Podman and a fake fabric."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import os
from pathlib import Path
from typing import Any

import pytest

from lab import paths, region
from lab.cloud import pki
from lab.cloud.faults import Faults
from lab.control import LabError
from lab.fabric import kernel
from lab.fabric.view import Port, View
from lab.nodes import inside, podman
from lab.nodes.machine import Machine
from lab.site import State
from lab.topology import load

# The timeout of each coroutine test, in seconds.
DEADLINE = 10


class World(kernel.Fabric):
    """A fake of Podman and the fabric. Steps in `refused` raise, and steps in `held` block until their event is set."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.steps: list[str] = []
        self.states: list[State] = []
        self.refused: set[str] = set()
        self.held: dict[str, asyncio.Event] = {}
        self.code_of_a_kill = 137
        self._pids = itertools.count(100, 2)
        self._pid = 0
        self._gone: dict[int, asyncio.Event] = {}
        self._code = 0
        self.plugged: dict[str, str] = {}
        for name in ("init", "start", "kill", "stop", "gone", "exit_code", "end", "has_ended", "pause", "unpause"):
            monkeypatch.setattr(podman, name, getattr(self, name))
        monkeypatch.setattr(region, "Fabric", lambda _: self)
        monkeypatch.setattr(pki, "ensure", lambda *_: None)
        shape = load("pair")
        site = region.Region(shape, Faults(), self)
        self.cloud = site.cloud
        self.machine = Machine(shape.nodes[0], site, lambda _, state: self.states.append(state))

    @property
    def boots(self) -> int:
        return self.steps.count("init")

    def exit(self, code: int) -> None:
        """End the node's process."""
        self._code = code
        self._gone[self._pid].set()

    def end(self, pid: int) -> None:
        assert pid == self._pid
        self.exit(137)

    async def _step(self, name: str) -> None:
        self.steps.append(name)
        await asyncio.sleep(0)
        if name in self.held:
            await self.held[name].wait()
        if name in self.refused:
            raise podman.NodeError(f"{name} refused")

    def event(self, event: dict[str, Any]) -> None:
        """Ignore the event."""

    async def follow(self) -> None:
        """Do nothing: the tests call `Machine.follow` themselves."""

    async def power(self, *_: Any) -> None:
        """Do nothing: the tests switch the machine on and off themselves."""

    async def apply(self, view: View, _commands: str) -> None:
        self.view = view

    async def init(self, *_: Any) -> tuple[int, int]:
        await self._step("init")
        alive = [pid for pid, gone in self._gone.items() if not gone.is_set()]
        assert not alive, "two lives at once"
        self._pid = next(self._pids)
        self._gone[self._pid] = self._gone[self._pid + 1] = asyncio.Event()
        return self._pid, self._pid + 1

    async def start(self, _: str) -> None:
        await self._step("start")

    async def kill(self, _: str) -> None:
        await self._step("kill")
        self.exit(self.code_of_a_kill)

    async def stop(self, _: str) -> None:
        await self._step("stop")
        self.exit(130)

    async def gone(self, pid: int) -> None:
        await self._gone[pid].wait()

    async def pause(self, _: str) -> None:
        await self._step("pause")

    async def unpause(self, _: str) -> None:
        await self._step("unpause")

    async def exit_code(self, _: str) -> int:
        await self._step("exit_code")
        return self._code

    def has_ended(self, pid: int) -> bool:
        return self._gone[pid].is_set()

    async def plug(self, port: Port, *_: Any, **__: Any) -> None:
        await self._step("plug")
        self.plugged[port.interface] = "addressed"

    async def plug_bare(self, port: Port, *_: Any) -> None:
        await self._step("plug_bare")
        self.plugged[port.interface] = "bare"

    async def unplug(self, port: Port) -> None:
        await self._step("unplug")
        self.plugged.pop(port.interface, None)

    async def attach(self) -> str:
        """Attach a VNIC to the node in the cloud, and return its attachment's OCID."""
        shape = self.cloud.topology
        attachment = await self.cloud.attach_vnic(self.machine.node.id, shape.subnet("app").id)
        self.cloud.settle([attachment])
        return attachment.id

    async def silence(self, *_: Any, **__: Any) -> None:
        await self._step("silence")


@pytest.fixture
def world(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> World:
    monkeypatch.setattr(paths, "RUN", tmp_path)
    monkeypatch.setattr(inside, "_birth", lambda _: "0")
    return World(monkeypatch)


async def until_seen(world: World, step: str, times: int) -> None:
    while world.steps.count(step) < times:
        await asyncio.sleep(0)


async def reboot_until_init(world: World) -> None:
    await world.machine.power_on()
    world.held["init"] = asyncio.Event()
    world.exit(podman.EXIT_REBOOT)
    await until_seen(world, "init", 2)


async def test_a_start_while_a_node_reboots_does_not_boot_it_twice(world: World) -> None:
    await reboot_until_init(world)
    start = asyncio.create_task(world.machine.power_on())
    await asyncio.sleep(0.01)
    world.held["init"].set()
    await start

    assert (world.boots, world.machine.state) == (2, "RUNNING")


@pytest.mark.parametrize("how", ["power_off", "shut_down"])
async def test_a_power_off_during_a_reboot_leaves_the_node_stopped(world: World, how: str) -> None:
    await reboot_until_init(world)
    off = asyncio.create_task(getattr(world.machine, how)())
    await asyncio.sleep(0.01)
    world.held["init"].set()
    await off

    assert (world.boots, world.machine.state) == (2, "STOPPED")


async def test_a_power_cut_that_coincides_with_a_reboot_does_not_restart_the_node(world: World) -> None:
    world.code_of_a_kill = podman.EXIT_REBOOT

    await world.machine.power_on()
    await world.machine.power_off()
    await asyncio.sleep(0.01)
    assert (world.boots, world.machine.state) == (1, "STOPPED")
    await world.machine.power_on()

    assert (world.boots, world.machine.state) == (2, "RUNNING")


@pytest.mark.parametrize("step", ["init", "plug", "silence", "start"])
async def test_a_boot_that_fails_leaves_the_power_off_and_can_be_tried_again(world: World, step: str) -> None:
    world.refused = {step}
    with pytest.raises(podman.NodeError, match=step):
        await world.machine.power_on()
    assert world.machine.state == "STOPPED"
    await world.machine.power_off()
    world.refused = set()
    await world.machine.power_on()

    assert world.states == ["STARTING", "STOPPED", "STARTING", "RUNNING"]


async def test_a_reboot_that_fails_leaves_the_power_off_and_can_be_tried_again(
    world: World, caplog: pytest.LogCaptureFixture
) -> None:
    await world.machine.power_on()
    world.refused = {"start"}
    world.exit(podman.EXIT_REBOOT)
    await until_seen(world, "exit_code", 2)
    world.refused = set()
    await world.machine.power_on()

    assert (world.boots, world.machine.state) == (3, "RUNNING")
    assert "n1 did not end or reboot as it should: start refused" in caplog.text


async def test_a_node_can_be_powered_off_after_a_failed_shutdown(world: World) -> None:
    world.refused = {"stop"}

    await world.machine.power_on()
    with pytest.raises(podman.NodeError, match="stop"):
        await world.machine.shut_down()
    assert world.machine.state == "RUNNING"
    await world.machine.power_off()

    assert world.machine.state == "STOPPED"


async def test_a_vnic_attached_while_off_is_plugged_unconfigured_at_each_boot_until_it_is_detached(
    world: World,
) -> None:
    attachment_id = await world.attach()
    await world.machine.follow()
    assert world.plugged == {}
    for _ in range(2):
        await world.machine.power_on()
        assert world.plugged == {"ens3": "addressed", "ens5": "bare"}
        await world.machine.power_off()
        assert world.plugged == {}
    await world.cloud.detach_vnic(attachment_id)
    await world.machine.power_on()

    assert world.plugged == {"ens3": "addressed"}


async def test_a_node_that_dies_during_a_vnic_attachment_gets_the_vnic_at_its_next_boot(world: World) -> None:
    await world.machine.power_on()
    await world.attach()
    world.held["plug_bare"] = asyncio.Event()
    plugging = asyncio.create_task(world.machine.follow())
    await until_seen(world, "plug_bare", 1)
    world.exit(130)
    world.refused = {"plug_bare"}
    world.held["plug_bare"].set()
    await plugging
    world.refused = set()
    await world.machine.power_off()
    await world.machine.power_on()

    assert world.plugged == {"ens3": "addressed", "ens5": "bare"}


async def test_a_vnic_that_the_kernel_refuses_can_be_tried_again_and_detached(world: World) -> None:
    await world.machine.power_on()
    attachment_id = await world.attach()
    world.refused = {"plug_bare"}
    with pytest.raises(podman.NodeError):
        await world.machine.follow()
    world.refused = set()
    await world.machine.follow()
    assert world.plugged == {"ens3": "addressed", "ens5": "bare"}
    await world.cloud.detach_vnic(attachment_id)
    await world.machine.follow()

    assert world.plugged == {"ens3": "addressed"}


async def test_a_vnic_can_be_attached_during_a_slow_shutdown(world: World) -> None:
    world.held["stop"] = asyncio.Event()

    await world.machine.power_on()
    off = asyncio.create_task(world.machine.shut_down())
    await until_seen(world, "stop", 1)
    await world.attach()
    await world.machine.follow()
    assert "ens5" in world.plugged
    world.held["stop"].set()
    await off

    assert world.plugged == {}


async def test_commands_run_only_on_a_node_that_is_on_and_neither_hung_nor_frozen(world: World) -> None:
    def reachable() -> bool:
        with contextlib.suppress(LabError):
            return bool(inside.argv("n1", ["true"]))
        return False

    machine, seen = world.machine, [reachable()]
    steps = (machine.power_on, machine.hang, machine.unhang, machine.freeze, machine.thaw, machine.power_off)
    for step in (*steps, machine.unhang):
        await step()
        seen.append(reachable())
    assert seen == [False, True, False, True, False, True, False, False]


@pytest.mark.parametrize("text", ["{pid} 1", "{pid}", ""])
def test_a_command_is_refused_if_the_pid_file_lacks_the_right_process_start_time(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, text: str
) -> None:
    monkeypatch.setattr(paths, "RUN", tmp_path)
    inside.register_init("n1", os.getpid())
    assert inside.init("n1") == os.getpid()

    (tmp_path / "n1.init").write_text(text.format(pid=os.getpid()))

    with pytest.raises(LabError, match="n1 is off"):
        inside.argv("n1", ["true"])

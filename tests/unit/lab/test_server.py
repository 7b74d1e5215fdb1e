# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's daemon logs every failure, and rolls back a change that fails."""

from __future__ import annotations

import asyncio
import re
import threading
from typing import Literal

import pytest

from lab import server
from lab.cloud.state import Action
from lab.nodes import podman
from lab.topology import load
from tests.unit.lab.nodes.test_machine import world

# The timeout of each coroutine test, in seconds.
DEADLINE = 10

__all__ = ["world"]


async def started() -> server.Lab:
    """Return a daemon for the topology `pair`, with its first node powered on."""
    lab = server.Lab(load("pair"), "image", "oci")
    await lab.machines["n1"].power_on()
    return lab


async def test_a_vnic_that_cannot_be_plugged_is_rolled_back_in_the_fabric_and_the_cloud(world) -> None:
    lab = await started()
    before = lab.site.cloud.view()
    attach = (lab.topology.instance("n1").id, lab.topology.subnet("app").id)
    world.refused = {"plug_bare"}
    with pytest.raises(podman.NodeError, match="plug_bare refused"):
        await lab.site.cloud.attach_vnic(*attach)
    assert (lab.site.cloud.view(), world.view, set(world.plugged)) == (before, before, {"ens3"})
    world.refused = set()
    await lab.site.cloud.attach_vnic(*attach)
    assert world.view == lab.site.cloud.view() != before
    assert set(world.plugged) == {"ens3", "ens5"}


@pytest.mark.parametrize("action", ["STOP", "SOFTSTOP", "RESET"])
async def test_a_power_action_that_a_node_refuses_is_logged_and_the_lab_goes_on(
    world, action: Action, caplog: pytest.LogCaptureFixture
) -> None:
    stop = asyncio.Event()
    server.stop_on_failure(stop)
    lab = await started()
    world.refused = {"kill", "stop"}
    await lab.site.cloud.instance_action(lab.topology.instance("n1").id, action)
    while not re.search(rf"{action} of n1: \w+ refused", caplog.text):
        await asyncio.sleep(0)
    assert lab.site.cloud.instance_named("n1").lifecycle_state == "RUNNING"
    assert not stop.is_set()


class Stop(asyncio.Event):
    def set(self) -> None:
        assert threading.current_thread() is threading.main_thread(), "nothing else wakes the loop"
        super().set()


@pytest.mark.parametrize("where", ["callback", "task", "thread"])
async def test_an_unhandled_exception_in_the_background_is_logged_and_stops_the_lab(
    where: Literal["callback", "task", "thread"], caplog: pytest.LogCaptureFixture
) -> None:
    def fail() -> None:
        raise OSError("the kernel said no")

    async def fail_later() -> None:
        await asyncio.sleep(0)
        fail()

    stop = Stop()
    server.stop_on_failure(stop)
    loop = asyncio.get_running_loop()
    if where == "callback":
        loop.call_soon(fail)
    elif where == "task":
        tasks = {loop.create_task(fail_later())}
        tasks.clear()
    else:
        failure = {"message": "", "exception": OSError("the kernel said no")}
        loop.call_soon(threading.Thread(target=loop.call_exception_handler, args=(failure,)).start)
    await stop.wait()

    assert "the kernel said no" in caplog.text
    assert "the lab ends" in caplog.text


async def part(failure: str) -> None:
    if failure:
        raise OSError(failure)


@pytest.mark.parametrize("failure", ["the kernel said no", ""])
async def test_the_lab_stops_when_one_of_its_vital_tasks_ends(failure: str, caplog: pytest.LogCaptureFixture) -> None:
    stop = asyncio.Event()
    await server.supervise("DNS", part(failure), stop)
    assert stop.is_set()

    assert "DNS ended" in caplog.text
    assert failure in caplog.text


async def test_a_vital_task_that_ends_during_shutdown_logs_nothing(caplog: pytest.LogCaptureFixture) -> None:
    stop = asyncio.Event()
    stop.set()
    await server.supervise("DNS", part(""), stop)

    assert not caplog.text

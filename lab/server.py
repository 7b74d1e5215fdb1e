# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's daemon: one process that runs the nodes and their environment, an emulated cloud or a plain network."""

from __future__ import annotations

import argparse
import asyncio
import logging
import math
import os
import signal
import socket
import subprocess
import sys
import time
from collections import deque
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from lab import echo, paths, saved, topology
from lab.capture import capture
from lab.cloud import gateway
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.control import LabError
from lab.hetzner.site import Hetzner
from lab.host import HostError
from lab.lan import Lan
from lab.nodes import disk, podman
from lab.nodes.machine import Machine
from lab.region import Region
from lab.saved_formats import FORMAT
from lab.site import Host, PowerAction, Service, Site, State

log = logging.getLogger("lab")


def _tenancy(shape: topology.Topology, faults: Faults, host: Host) -> Site:
    # Imported late, so that labs of other clouds do not wait for the OpenStack SDK to load.
    from lab.tenancy import Tenancy

    return Tenancy(shape, faults, host)


def _vpc(shape: topology.Topology, faults: Faults, host: Host) -> Site:
    # Imported late, so that labs of other clouds do not wait for botocore to load.
    from lab.vpc import Vpc

    return Vpc(shape, faults, host)


SITES: Mapping[str, Callable[[topology.Topology, Faults, Host], Site]] = {
    "oci": Region,
    "openstack": _tenancy,
    "aws": _vpc,
    "hetzner": Hetzner,
    "none": Lan,
}
"""Maps each cloud's name to the function that creates its emulation."""


class Lab:
    """A running lab, from `lab up` to `lab down`: its emulated cloud, nodes, injected faults and event log."""

    def __init__(self, shape: topology.Topology, image: str, cloud: str) -> None:
        self.topology = shape
        self.first_shape = shape
        self.image = image
        self.cloud = cloud
        self.events: deque[dict[str, Any]] = deque(maxlen=50_000)
        self.faults = Faults()
        self.site = SITES[cloud](shape, self.faults, self)
        self.machines = {n.name: Machine(n, self.site, self._node_state) for n in shape.nodes}
        self.ready = False
        self._tasks: set[asyncio.Task[None]] = set()
        # A lock that is held while the lab is being reset, saved or restored.
        self.exclusive = asyncio.Lock()

    # -- events ------------------------------------------------------------------------------------------------------

    def event(self, event: dict[str, Any]) -> None:
        """Add an event with timestamps to the log, from which drills compute their timing."""
        self.events.append({"t": time.monotonic_ns(), "wall": time.time(), **event})

    def _node_state(self, node: str, state: State) -> None:
        self.event({"kind": "power", "node": node, "state": state})
        if node in self.machines:
            self.site.set_state(node, state)

    # -- lab.site.Host -------------------------------------------------------------------------------------------------

    async def follow(self) -> None:
        await asyncio.gather(*(m.follow() for m in self.machines.values()))

    async def power(self, instance: str, action: PowerAction) -> None:
        machine = self.machines[instance]

        async def act() -> None:
            try:
                if action in ("STOP", "RESET"):
                    await machine.power_off()
                elif action in ("SOFTSTOP", "SOFTRESET"):
                    await machine.shut_down()
                if action in ("START", "RESET", "SOFTRESET"):
                    await machine.power_on()
            except podman.NodeError as error:
                # The cloud API has already accepted the power action, so its caller can only see the failure in the
                # instance's state.
                log.error("%s of %s: %s", action, instance, error)
                self.site.set_state(instance, machine.state)

        self._background(act())

    async def reshape(self, shape: topology.Topology) -> None:
        self.topology = shape
        for node in (node for node in shape.nodes if node.name not in self.machines):
            # A node that is added later gets no CPU time for real-time processes. The lab's cgroup only has enough for
            # the topology file's nodes, and the kernel rejects more.
            self.machines[node.name] = Machine(node, self.site, self._node_state, has_realtime_share=False)
            self._background(self._first_boot(self.machines[node.name]))
        for machine in [self.machines.pop(name) for name in self.machines.keys() - {n.name for n in shape.nodes}]:
            await machine.power_off()
            await podman.remove(machine.node.name)

    def _background(self, coroutine: Any) -> None:
        task = asyncio.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    # -- life cycle ----------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        await self.site.start()
        for client in self.topology.clients:
            _start_echo(client.name)

    async def boot(self) -> None:
        """Create and boot all nodes in parallel."""
        await asyncio.gather(*(self._first_boot(m) for m in self.machines.values()))
        self.ready = True

    async def _first_boot(self, machine: Machine) -> None:
        await machine.create(self.image)
        await machine.power_on()

    async def reset(self, *, fresh_cloud: bool) -> None:
        """Reset all nodes to the bare image. With `fresh_cloud`, also reset the cloud's objects."""
        self.ready = False
        await asyncio.gather(*(m.rebuild(self.image) for m in self.machines.values()))
        if fresh_cloud:
            await self.site.reset()
        await asyncio.gather(*(m.power_on() for m in self.machines.values()))
        self.ready = True

    async def save(self, name: str) -> None:
        """Save the lab under `name`. Saves nothing if it raises LabError, HostError, NodeError or OSError."""
        if self.topology != self.first_shape:
            raise LabError("a client has created subnets or instances in this tenancy, which cannot be saved")
        if not self.ready:
            raise LabError("the lab is not ready: run `lab up`")
        with saved.Draft(name) as draft:
            snapshot = await capture(self.site, self.machines, draft.disk, self._quiet_for)
            await asyncio.to_thread(
                draft.publish, self.topology, self.cloud, snapshot.cloud, snapshot.power, self.image
            )

    def _quiet_for(self) -> float:
        last = next((e for e in reversed(self.events) if e["kind"] in ("moved", "nemesis", "power")), None)
        return math.inf if last is None else (time.monotonic_ns() - int(last["t"])) / 1e9

    async def restore(self, name: str) -> None:
        """Restore a saved lab's disks and cloud objects, end all faults, and boot the nodes that were running.

        Raises LabError, HostError, NodeError or OSError.
        """
        power = (await asyncio.to_thread(saved.manifest, name)).nodes
        _, exported = saved.content(name)
        self.ready = False
        await asyncio.gather(*(m.power_off() for m in self.machines.values()))
        self.faults.clear()
        await self.site.load(exported)
        # Wait for pending power actions: a fence agent's reboot would otherwise start its node during the restore.
        await asyncio.gather(*self._tasks)
        await asyncio.gather(*(self._restore_disk(m, saved.disk(name, node)) for node, m in self.machines.items()))
        await self.site.fabric.cut({(a, b) for a in self.machines for b in self.machines}, cut=False)
        for node in self.machines:
            self.site.set_state(node, "STOPPED")
        await asyncio.gather(*(m.power_on() for node, m in self.machines.items() if power[node] == "RUNNING"))
        self.ready = True

    async def _restore_disk(self, machine: Machine, copy: Path) -> None:
        await machine.rebuild(self.image)
        await asyncio.to_thread(disk.fill, await podman.layer(machine.node.name), copy)

    async def nemesis(self, act: str, node: str, interface: str | None, direction: str) -> None:
        """Inject or end the fault `act` on a node. Raises KeyError for an unknown act, node or interface."""
        machine = self.machines[node]
        peers = [n for n in self.machines if n != node]
        self.event({"kind": "nemesis", "act": act, "node": node, "interface": interface})
        match act:
            case "kill":
                await machine.power_off()
            case "start":
                await machine.power_on()
            case "stop":
                await machine.shut_down()
            case "freeze":
                await machine.freeze()
            case "thaw":
                await machine.thaw()
            case "hang":
                await machine.hang()
            case "unhang":
                await machine.unhang()
            case "partition" | "heal":
                pairs = {(node, peer) for peer in peers if direction in ("both", "out")}
                pairs |= {(peer, node) for peer in peers if direction in ("both", "in")}
                await self.site.fabric.cut(pairs, cut=act == "partition")
            case "linkdown" | "linkup":
                await self.site.fabric.set_link(node, interface or machine.node.vnics[0].interface, up=act == "linkup")
            case _:
                raise KeyError(act)

    async def status(self) -> dict[str, Any]:
        def vnics(instance: str) -> list[dict[str, str]]:
            return [
                {
                    "interface": p.interface, "vnic_id": p.vnic_id, "address": str(p.address),
                    "subnet": str(self.topology.subnet(p.subnet).cidr), "mac": p.mac,
                }
                for p in self.site.ports(instance)
            ]  # fmt: skip

        return {
            "topology": self.topology.name,
            "cloud": self.cloud,
            "digest": self.first_shape.digest,
            "image": self.image,
            "ready": self.ready,
            "reshaped": self.topology != self.first_shape,
            "saved_format": FORMAT,
            "nodes": [
                {"name": m.node.name, "instance_id": m.node.id, "state": m.state, "vnics": vnics(m.node.name)}
                for m in self.machines.values()
            ],
            "clients": [{"name": c.name, "vnics": vnics(c.name)} for c in self.topology.clients],
            "public": gateway.translated(self.site.cloud) if isinstance(self.site, Region) else {},
            "ids": dict(self.site.ids()),
            "private_ips": await self.site.floating(),
            "flows": [
                {
                    "from": f.source, "to": f.target,
                    "address": str(self.topology.instance(f.target).vnics[0].address),
                }
                for f in self.topology.flows
            ],
        }  # fmt: skip


def control_app(lab: Lab) -> Starlette:
    """Create the daemon's control API, which the `lab` command calls."""

    async def status(_: Request) -> Response:
        return JSONResponse(await lab.status())

    async def power(request: Request) -> Response:
        return JSONResponse(lab.machines[request.path_params["node"]].state)

    async def events(request: Request) -> Response:
        since = int(request.query_params.get("since", "0"))
        return JSONResponse([e for e in lab.events if e["t"] >= since])

    async def nemesis(request: Request) -> Response:
        body = await request.json()
        try:
            await lab.nemesis(
                request.path_params["act"], body["node"], body.get("interface"), body.get("direction", "both")
            )
        except (KeyError, ValueError) as error:
            return JSONResponse({"error": f"unknown act, node or interface: {error}"}, status_code=400)
        except podman.NodeError as error:
            return JSONResponse({"error": str(error)}, status_code=409)
        return JSONResponse({"t": time.monotonic_ns(), "wall": time.time()})

    async def faults(request: Request) -> Response:
        if request.method == "DELETE":
            lab.faults.clear()
        elif request.method == "POST":
            try:
                fault = Fault.from_json(await request.json())
                lab.site.check(fault)
                lab.faults.add(fault)
            except (TypeError, ValueError) as error:
                return JSONResponse({"error": str(error)}, status_code=400)
        return JSONResponse([f.to_json() for f in lab.faults.items()])

    async def reset(request: Request) -> Response:
        if lab.topology != lab.first_shape:
            return JSONResponse({"error": "a client has built this tenancy: use lab down and lab up"}, status_code=409)
        async with lab.exclusive:
            await lab.reset(fresh_cloud=(await request.json()).get("cloud") == "fresh")
        return JSONResponse(await lab.status())

    async def by_name(work: Callable[[str], Awaitable[None]], request: Request) -> Response:
        try:
            async with lab.exclusive:
                await work((await request.json())["name"])
        except (LabError, HostError, podman.NodeError, OSError) as error:
            return JSONResponse({"error": str(error)}, status_code=409)
        return JSONResponse({})

    return Starlette(
        routes=[
            Route("/status", status),
            Route("/power/{node}", power),
            Route("/events", events),
            Route("/nemesis/{act}", nemesis, methods=["POST"]),
            Route("/faults", faults, methods=["GET", "POST", "DELETE"]),
            Route("/reset", reset, methods=["POST"]),
            Route("/save", partial(by_name, lab.save), methods=["POST"]),
            Route("/restore", partial(by_name, lab.restore), methods=["POST"]),
        ]
    )


def _start_echo(client: str) -> None:
    """Start a client's echo server, with a high priority because a late reply counts as lost."""
    command = ["nice", "-n", "-15", sys.executable, "-IS", echo.__file__, "--name", client]
    # The process handle is not needed: `lab down` kills all processes in the client's network namespace.
    subprocess.Popen(["ip", "netns", "exec", paths.client_netns(client), *command], stdin=subprocess.DEVNULL)


def _control(lab: Lab) -> Service:
    control = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    control.bind(str(paths.CONTROL_SOCKET))
    control.listen()
    served = server(control_app(lab))
    return Service("the control socket", served.serve([control]), partial(setattr, served, "should_exit", True))


def stop_on_failure(stop: asyncio.Event) -> None:
    """Log any unhandled exception in the running event loop, and set `stop`.

    A partly failed lab would keep responding, and tests on it would give meaningless results.
    """

    def failed(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
        loop.default_exception_handler(context)
        log.error("the lab ends: something of it failed, see above")
        # This handler can run in any thread: an unretrieved exception is reported when its task is garbage-collected.
        loop.call_soon_threadsafe(stop.set)

    asyncio.get_running_loop().set_exception_handler(failed)


async def supervise(name: str, part: Awaitable[object], stop: asyncio.Event) -> None:
    """Await an essential server of the lab, such as its cloud API. If it ends or fails, log that and stop the lab."""
    try:
        await part
    except Exception:
        log.exception("%s failed", name)
    if not stop.is_set():
        log.error("the lab ends: %s ended", name)
        stop.set()


async def serve(shape: topology.Topology, image: str, cloud: str, restored: str | None = None) -> None:
    """Run the lab until SIGTERM, or until a part of it fails.

    It starts with fresh nodes, or from the saved lab `restored`.
    """
    stop = asyncio.Event()
    stop_on_failure(stop)
    lab = Lab(shape, image, cloud)
    await lab.start()
    services = [*await lab.site.services(), _control(lab)]
    running = [asyncio.create_task(supervise(s.name, s.run, stop)) for s in services]
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    boot = asyncio.create_task(lab.restore(restored) if restored else lab.boot())

    def booted(task: asyncio.Task[None]) -> None:
        if not task.cancelled() and (error := task.exception()):
            log.error("boot failed: %s", error)
            stop.set()

    boot.add_done_callback(booted)
    await stop.wait()
    for service in services:
        service.end()
    # Ignore exceptions: some services are cancelled, and failures have already been logged.
    await asyncio.gather(*running, return_exceptions=True)
    lab.site.fabric.close()


def main() -> None:
    parser = argparse.ArgumentParser(prog="lab.server")
    origin = parser.add_mutually_exclusive_group(required=True)
    origin.add_argument("--topology")
    origin.add_argument("--saved")
    parser.add_argument("--nodes", type=int)
    parser.add_argument("--image", required=True)
    parser.add_argument("--cloud", choices=SITES, required=True)
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    logging.getLogger("pyroute2").setLevel(logging.WARNING)
    paths.PID_FILE.write_text(f"{os.getpid()}\n", encoding="ascii")
    if options.saved:
        shape, _ = saved.content(options.saved)
    else:
        shape = topology.load(options.topology).with_nodes(options.nodes)
    asyncio.run(serve(shape, options.image, options.cloud, options.saved))


if __name__ == "__main__":
    main()

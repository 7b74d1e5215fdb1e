# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab in the emulated AWS: connects the EC2 API with the network, which applies each change after a delay."""

from __future__ import annotations

import asyncio
import copy
import time
from functools import partial
from pathlib import Path
from typing import Any

from lab import paths, resolver, topology
from lab.aws import dataplane, keys
from lab.aws.account import Account, History, create_account, stable_id
from lab.aws.api import Ec2
from lab.aws.metadata import DOMAIN, create_metadata
from lab.aws.wire import Object
from lab.cloud import pki
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.cloud.power import SlowPower
from lab.fabric.kernel import Fabric
from lab.fabric.view import Port
from lab.listeners import web
from lab.nodes import podman
from lab.site import Host, PowerAction, Service, State

# Seconds from an EC2 API response until packets follow the change, as AWS's users report it. The injected fault
# `slow_turn` overrides this delay.
TURN = 1.2
_STATES = {"STOPPED": "stopped", "STARTING": "pending", "RUNNING": "running", "STOPPING": "stopping"}


class Vpc:
    def __init__(self, shape: topology.Topology, faults: Faults, host: Host) -> None:
        self._shape = shape
        self._faults = faults
        self._host = host
        self.fabric = Fabric(
            lambda key, port, at: host.event({"kind": "moved", "private_ip_id": key, "port": port, "t": at})
        )
        self._ec2 = Ec2(History(create_account(shape)), faults, self._changed)
        self._in_effect = self._ec2.history.keep()
        self._turns = asyncio.Queue[tuple[float, Account, History]]()
        self._names = {stable_id("i", instance.name): instance.name for instance in shape.instances}
        self._power = SlowPower()
        self._power.delay = faults.power_delay

    async def _changed(self, action: str, asked: Object, result: Object, account: Account) -> None:
        self._turns.put_nowait((time.monotonic() + (self._faults.turn_delay() or TURN), account, self._ec2.history))
        stop: PowerAction = "STOP" if asked.get("SkipOsShutdown") else "SOFTSTOP"
        for change in (*result.get("StoppingInstances", ()), *result.get("StartingInstances", ())):
            if change["CurrentState"] != change["PreviousState"]:
                name = self._names[change["InstanceId"]]
                await self._power.carry_out(
                    name, partial(self._host.power, name, stop if action == "StopInstances" else "START")
                )

    async def _turn(self) -> None:
        while True:
            at, account, history = await self._turns.get()
            # Drop this pending network change if the account has been reset or restored meanwhile, which replaces the
            # `history` object.
            while history is self._ec2.history and (left := at - time.monotonic()) > 0:
                await asyncio.sleep(min(left, 0.1))
            if history is self._ec2.history:
                await self._apply(account)

    async def _apply(self, account: Account) -> None:
        self._in_effect = account
        await self.fabric.apply(dataplane.view(self._shape, account), dataplane.internet_gateway(self._shape, account))

    def _instance_at(self, address: str) -> str | None:
        interface = self._in_effect.owner(address)
        return self._names[self._in_effect.instance_of(interface)] if interface else None

    # -- lab.site.Site -------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        await self.fabric.build(dataplane.view(self._shape, self._in_effect))
        await self._apply(self._in_effect)
        for client in self._shape.clients:
            for port in self.ports(client.name):
                await self._plug(port, paths.NETNS / paths.client_netns(client.name))

    async def services(self) -> list[Service]:
        found = pki.ensure(paths.STATE, self._shape)
        keys.write_config(paths.STATE / "aws/config", f"https://{topology.API_ADDRESS}", found.ca_file)
        certificate = pki.further_server(paths.STATE, f"ec2.{topology.REGION}.{DOMAIN}")
        api = server(self._ec2.app(self._host.event, self._instance_at), *certificate)
        metadata = server(create_metadata(self._ec2, self._faults, self._host.event, self._instance_at))
        turning = asyncio.create_task(self._turn())
        domains = {DOMAIN: topology.API_ADDRESS}
        return [
            web("the API", api, topology.API_ADDRESS, 443),
            web("the metadata service", metadata, topology.METADATA_ADDRESS, 80),
            Service("the VPC", turning, turning.cancel),
            *await resolver.serve(self._shape, self._faults, self._instance_at, [topology.METADATA_ADDRESS], domains),
        ]

    def ports(self, instance: str) -> list[Port]:
        return [port for port in dataplane.view(self._shape, self._in_effect).ports if port.instance == instance]

    def prepare(self, _: str, root: Path) -> None:
        podman.set_name_server(root, topology.METADATA_ADDRESS)

    async def plug(self, port: Port, pid: int) -> None:
        await self._plug(port, podman.netns(pid))

    async def _plug(self, port: Port, netns: Path) -> None:
        subnet = self._shape.subnet(port.subnet)
        first = self._shape.instance(port.instance).vnics[0]
        await self.fabric.plug(port, netns, subnet.gateway, subnet.cidr.prefixlen, default_route=port.mac == first.mac)

    async def floating(self) -> list[dict[str, Any]]:
        return dataplane.floating(self._shape, self._in_effect)

    def ids(self) -> list[tuple[str, str]]:
        names = {stable_id(kind, each.name): each.name for kind in ("subnet", "rtb") for each in self._shape.subnets}
        return [(key, {**names, **self._names}.get(key, "")) for key in sorted(self._ec2.history.now.objects)]

    def check(self, fault: Fault) -> None:
        if fault.service == "federation":
            raise ValueError("In AWS, the credentials come from the metadata service (imds)")

    def set_state(self, node: str, state: State) -> None:
        self._ec2.history.now.objects[stable_id("i", node)]["State"] = {"Name": _STATES[state]}
        self._ec2.history.keep()

    async def reset(self) -> None:
        await self.load(create_account(self._shape))

    async def export(self) -> Account:
        self._power.refuse_if_waiting()
        return copy.deepcopy(self._ec2.history.now)

    async def load(self, exported: Account) -> None:
        self._power.forget()
        self._ec2.reset(History(exported))
        await self._apply(self._ec2.history.keep())

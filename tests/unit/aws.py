# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's EC2 on loopback, with the topology `pair` and a second route table."""

import asyncio
import contextlib
import functools
import socket
import threading
from dataclasses import replace
from ipaddress import IPv4Network

import botocore.loaders
from ansible_collections.cloudvip.ha.plugins.module_utils._aws.session import AwsSession

from lab import topology
from lab.aws import keys
from lab.aws.account import History, create_account, stable_id
from lab.aws.api import Ec2
from lab.aws.metadata import create_metadata
from lab.cloud import pki
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server

N1, N2, CLIENT = (stable_id("eni", name) for name in ("n1/ens3", "n2/ens3", "client/eth0"))
INSTANCES = [stable_id("i", name) for name in ("n1", "n2")]
OWN_TABLE, PRIVATE_TABLE = stable_id("rtb", "app"), stable_id("rtb", "private")
SUBNET = stable_id("subnet", "app")
_PAIR = topology.load("pair")
SHAPE = replace(_PAIR, subnets=(*_PAIR.subnets, topology.Subnet("private", IPv4Network("10.10.2.0/24"), (), (), ())))
# Without the cache, each session would load the model of EC2 again, which takes longer than most tests.
_LOADER = functools.cache(botocore.loaders.create_loader)


class Account:
    """An emulated AWS account. Its metadata service treats every caller as the instance n2."""

    def __init__(self, directory):
        async def changed(*_):
            pass

        self.faults, self.events = Faults(), []
        self.ec2 = Ec2(History(create_account(SHAPE)), self.faults, changed, stale=0)
        found = pki.ensure(directory, replace(SHAPE, instances=()))
        self.servers = {
            server(
                self.ec2.app(self.events.append, lambda _: None), found.server_certificate_file, found.server_key_file
            ): socket.create_server(("127.0.0.1", 0)),
            server(create_metadata(self.ec2, self.faults, self.events.append, lambda _: "n2")): socket.create_server(
                ("127.0.0.1", 0)
            ),
        }
        for each in self.servers.values():
            # Otherwise each answer waits 40 ms for an acknowledgement.
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        api, metadata = (f"127.0.0.1:{each.getsockname()[1]}" for each in self.servers.values())
        self.endpoint, self.metadata_url = f"https://{api}", f"http://{metadata}/latest"
        keys.write_config(directory / "config", self.endpoint)
        self.login = {"profile": "lab", "config_file": str(directory / "config"), "ca_bundle": str(found.ca_file)}
        self.admin = AwsSession({**self.login, "profile": "admin", "region": None, "timeout": 10})

    @property
    def now(self):
        return self.ec2.history.now

    def fault(self, **fault):
        self.faults.add(Fault.from_json(fault))

    def calls(self):
        """Return the names of the API actions that were called since the last call of this method."""
        found = [event["path"][1:] for event in self.events if event["service"] == "api"]
        self.events.clear()
        return found

    def target(self, table, destination):
        routes = self.now.objects[table]["Routes"]
        return next((r.get("NetworkInterfaceId") for r in routes if r["DestinationCidrBlock"] == destination), None)


@contextlib.contextmanager
def serving(account):
    async def serve():
        await asyncio.gather(*(each.serve([listener]) for each, listener in account.servers.items()))

    thread = threading.Thread(target=asyncio.run, args=(serve(),))
    thread.start()
    try:
        yield account
    finally:
        for each in account.servers:
            each.should_exit = True
        thread.join()


def emptied(account, monkeypatch):
    for name in ("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_EC2", "AWS_ENDPOINT_URL_IAM", "HTTPS_PROXY", "https_proxy"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr("botocore.session.create_loader", _LOADER)
    account.ec2.reset(History(create_account(SHAPE)))
    account.faults.clear()
    account.events.clear()
    return account

# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes with `cloudvip_cloud: command`, configured by the controller's code. A directory simulates the provider."""

import json
import time

from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from cloudvip.base.clock import Clock
from cloudvip.base.fitness import Fitness
from cloudvip.base.netdev import Netdev
from cloudvip.base.state import State
from cloudvip.core.mover import Mover

from tests.unit.agent.fakes import MACS, FakeIp, FakeLog
from tests.unit.plugins.models import vip_model

SECRET = "s3cr3t/of the+provider"
CLAIM = 'echo "$CLOUDVIP_NODE_ID" > "$HOSTER/$CLOUDVIP_VIP"'
LOCATE = 'cat "$HOSTER/$CLOUDVIP_VIP"'
_INTERFACE = {"vnic_id": MACS["ens3"], "mac": MACS["ens3"], "interface": "ens3", "subnet_cidr": "172.20.136.128/28"}
_FACTS = {
    node: {"vnics": [{**_INTERFACE, "private_ip": own, "virtual_router_ip": None, "addressed": True, "table": None}]}
    for node, own in (("n1", "172.20.136.131"), ("n2", "172.20.136.132"))
}


class SkippingClock(Clock):
    """A real clock, so that a script can time out, whose sleeps advance the time without waiting."""

    def __init__(self):
        self.skipped = 0.0

    def now(self):
        return time.time() + self.skipped

    def monotonic(self):
        return time.monotonic() + self.skipped

    uptime = monotonic

    def sleep(self, seconds):
        self.skipped += seconds


class ScriptedNode:
    """The node n1 of a pair. Its VIPs are vip1, vip2 and so on, and `provider` has a file with the owner of each."""

    def __init__(self, directory, provider, count=1, vip_id=None, **settings):
        directory.mkdir()
        self.provider, self.script, self.secrets = provider, directory / "command", directory / "secrets.json"
        self.install()
        vips = [{"name": f"vip{n}", "address": f"203.0.113.{n}/32"} for n in range(1, count + 1)]
        vips[0] |= {"id": vip_id} if vip_id else {}
        for vip in vips:
            if not (provider / vip["name"]).exists():
                self.assign(vip["name"], "nobody")
        pair = {"cluster": "web", "nodes": list(_FACTS), "vnics": _FACTS}
        model = vip_model(vips, cloud="command", command=str(self.script), **pair, **settings)
        paths = {"script": str(self.script), "secrets": str(self.secrets)}
        interfaces = [{**each, "owned": False} for each in _FACTS["n1"]["vnics"]]
        (directory / "config.json").write_text(json.dumps(agent_config(model, "n1", interfaces, oci=paths)))
        self.clock, self.ip, self.log, self.state = SkippingClock(), FakeIp(), FakeLog(), State(str(directory / "run"))
        self.mover = Mover(str(directory / "config.json"), self.state, Netdev(self.ip), self.log, self.clock)
        # Raise the limit, so that a busy machine is not taken for a stalled node. The tests of stalls lower it.
        self.mover.stall_limit = 1000.0
        self.config = self.mover.config()
        self.vips = self.config.groups["main"].vips

    def install(self, claim=CLAIM, locate=LOCATE, key=SECRET):
        self.script.write_text(
            f'#!/bin/sh -e\necho "$1 $CLOUDVIP_VIP" >> "$HOSTER/calls"\n'
            f"case $1 in\nclaim) {claim};;\nlocate) {locate};;\nesac\n"
        )
        self.secrets.write_text(json.dumps({"HOSTER": str(self.provider), "KEY": key}))
        for file in (self.script, self.secrets, self.script.parent):
            file.chmod(0o700)

    def meet_a_better_peer(self):
        self.mover.ask_peers = lambda *_: {"n2": Fitness()}

    def assign(self, vip, owner):
        (self.provider / vip).write_text(f"{owner}\n")

    def owner(self, vip="vip1"):
        return (self.provider / vip).read_text().strip()

    def calls(self):
        """Return the script's calls since the last call of this method."""
        log = self.provider / "calls"
        lines = log.read_text().splitlines() if log.exists() else []
        log.write_text("")
        return lines

    def addresses(self):
        return [address for address in self.ip.addresses["ens3"] if address.startswith("203.")]

    def everything_written(self):
        """Return the log and the state files as one text."""
        return json.dumps([self.log.lines, [self.state.read(name) for name in self.state.names()]])

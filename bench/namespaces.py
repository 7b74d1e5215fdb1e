# SPDX-License-Identifier: GPL-3.0-or-later
"""One router in network namespaces, with the real agent and no cluster. It needs root, to rewrite addresses.

    hosts0 - gateway0 - side0 (transit)  router  side1 (POD) - gateway1 - hosts1
                                                 side2 (POD) - gateway2 - hosts2

Side N has the subnet 10.0.N.0/28. Its hosts answer at every address that a socket is bound to.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from lab.fabric import ns

SIDES = (0, 1, 2)
VENDOR = "192.168.0.0/24"
_AGENT = Path(__file__).resolve().parents[1] / "agent"
_PROGRAM = """
import sys
from cloudvip import cli
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
home = sys.argv[1]
mover = Mover(home + "/config.json", State(home + "/run"), checks_file=home + "/checks.json")
sys.exit(cli.main(sys.argv[2:], sys.stdout, sys.stderr, lambda: mover))
"""
_EVERY = """
ip link set lo up; cd /proc/sys/net/ipv4; echo 0 0 > ping_group_range; echo 0 > icmp_ratemask
for setting in conf/*/send_redirects conf/*/rp_filter; do echo 0 > $setting; done
"""
_ROUTER = """
ip link add side{n} address {mac} up type veth peer name router netns {gateway}
ip address add 10.0.{n}.5/28 dev side{n}; ip address add 10.0.{n}.4/32 dev side{n}
"""
_GATEWAY = """
ip link add hosts up type veth peer name gateway netns {hosts}; ip link set router up
ip address add 10.0.{n}.1/28 dev router; ip address add 10.9.{n}.1/30 dev hosts
ip route add default via 10.0.{n}.4; echo 1 > /proc/sys/net/ipv4/ip_forward
"""
_HOSTS = """
ip link set gateway up; ip address add 10.9.{n}.2/30 dev gateway; ip route add default via 10.9.{n}.1
"""


def mac(side: int) -> str:
    """Return the MAC address of the router's interface on a side."""
    return f"02:00:00:00:00:0{side}"


class Site:
    """The namespaces, by name. The methods raise CalledProcessError."""

    def __init__(self, pids: Mapping[str, int], directory: Path) -> None:
        self._pids = pids
        self._directory = directory
        for machine in pids:
            self.sh(machine, _EVERY)
        for n in SIDES:
            values = {"n": n, "mac": mac(n), "gateway": pids[f"gateway{n}"], "hosts": pids[f"hosts{n}"]}
            for machine, script in (("router", _ROUTER), (f"gateway{n}", _GATEWAY), (f"hosts{n}", _HOSTS)):
                self.sh(machine, script.format(**values))
        self.sh("router", "ip route add default via 10.0.0.1")
        self.settle(0, [VENDOR])

    def path(self, machine: str) -> Path:
        """Return a machine's namespace file."""
        return Path(f"/proc/{self._pids[machine]}/ns/net")

    def sh(self, machine: str, script: str) -> str:
        return self._run(machine, "sh", "-ec", script)

    def settle(self, side: int, networks: Sequence[str], options: str = "") -> None:
        """Give the hosts of a side these networks. options: those of the gateway's routes to them."""
        routes = (f"ip route replace {each} via 10.9.{side}.2 {options}\n" for each in networks)
        self.sh(f"gateway{side}", "".join(routes))
        self.sh(f"hosts{side}", "".join(f"ip route replace local {each} dev lo\n" for each in networks))

    def configure(self, networks: Mapping[int, Sequence[Mapping[str, Any]]], snat: bool, isolated: bool) -> str:
        """Give the router these networks behind each POD, and return the changes that the agent has made."""
        vips = [
            {"name": f"side{n}", "address": f"10.0.{n}.4", "prefix": 28, "interface": f"side{n}", "mac": mac(n)}
            | {"primary": f"10.0.{n}.5"}
            for n in SIDES
        ]
        subnets = [
            {"vip": f"10.0.{n}.4", "snat": snat, "isolated": isolated}
            | {"networks": [{**network, "via": f"10.0.{n}.1"} for network in each]}
            for n, each in networks.items()
        ]
        config = {
            "version": 1, "cloud": "none", "node": "router", "router": True, "routed_groups": ["main"],
            "groups": {"main": {"revision": "r1", "vips": vips}}, "routing": {"subnets": subnets},
        }  # fmt: skip
        (self._directory / "config.json").write_text(json.dumps(config), encoding="utf-8")
        return self.cloudvip("router", "apply")

    def cloudvip(self, *arguments: str) -> str:
        """Run the command `cloudvip` on the router, and return its output."""
        return self._run("router", sys.executable, "-c", _PROGRAM, str(self._directory), "cloudvip", *arguments)

    def _run(self, machine: str, *argv: str) -> str:
        with ns.enter(self.path(machine)):
            return subprocess.check_output(argv, env={**os.environ, "PYTHONPATH": str(_AGENT)}, text=True)


@contextlib.contextmanager
def site(directory: Path) -> Iterator[Site]:
    """Make the namespaces, and remove them afterwards. The agent keeps its files in `directory`."""
    with contextlib.ExitStack() as stack:
        pids = {}
        for machine in ("router", *(f"{kind}{n}" for kind in ("gateway", "hosts") for n in SIDES)):
            # Each process holds its namespace until its input ends.
            argv = ["unshare", "--net", "sh", "-c", "echo; exec cat"]
            process = stack.enter_context(subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
            assert process.stdout
            process.stdout.readline()
            pids[machine] = process.pid
        yield Site(pids, directory)

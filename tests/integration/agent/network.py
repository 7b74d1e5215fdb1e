# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines on one plain network: a namespace each, with a bridge between them. It needs no privileges."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

LIBRARY = Path(__file__).parents[3] / "agent"
VIP, VIP6 = "10.0.0.50", "2001:db8::50"
# n1 and n2 are the cluster, n3 is a client, and n4 is a foreign device.
NODES, MACHINES = ("n1", "n2"), ("n1", "n2", "n3", "n4")
SETUP = """
set -e
mount -t tmpfs tmpfs /run
ip link add br0 type bridge mcast_snooping 0
ip link set br0 up
for n in 1 2 3 4; do
  ip netns add n$n
  ip link add port$n type veth peer name eth0 address 02:00:00:00:00:0$n netns n$n
  ip link set port$n master br0 up
  ip -n n$n link set lo up
  ip -n n$n link set eth0 up
  ip -n n$n address add 10.0.0.$n/24 dev eth0
  ip -n n$n address add 2001:db8::$n/64 dev eth0 nodad
done
echo ready
exec sleep infinity
"""
# Imitates a VLAN: an interface in another network that has the MAC address of the machine's first interface.
VLAN = """
set -e
ip link add br1 type bridge mcast_snooping 0
ip link set br1 up
for n in 1 2 3; do
  ip link add tagged$n type veth peer name vlan3 address 02:00:00:00:00:0$n netns n$n
  ip link set tagged$n master br1 up
  ip -n n$n link set vlan3 up
  ip -n n$n address add 10.0.3.$n/24 dev vlan3
done
"""
IN_VLAN = "10.0.3.50"
# Runs the command `cloudvip`, or with `vips` the resource agent, with all files of the node in one directory.
PROGRAM = """
import os, sys
from cloudvip import cli
from cloudvip.engines.pacemaker import ocf
from cloudvip.base.log import Log
from cloudvip.core.mover import Mover
from cloudvip.base.state import State

class File(Log):
    def __init__(self):
        pass
    def info(self, text):
        with open(sys.argv[1] + "/log", "a") as stream:
            stream.write(text + "\\n")
    warning = info

home = sys.argv[1]
mover = Mover(home + "/config.json", State(home + "/run"), log=File(), checks_file=home + "/checks.json")
mover.clock.uniform = lambda low, high: low
if sys.argv[2] == "vips":
    sys.exit(ocf.main(sys.argv[2:], os.environ, sys.stdout, sys.stderr, lambda: mover))
sys.exit(cli.main(sys.argv[2:], sys.stdout, sys.stderr, lambda: mover))
"""


def mac(machine: str) -> str:
    return f"02:00:00:00:00:0{machine[1:]}"


class Network:
    """Runs programs on the machines, which are identified by name, and reads their state."""

    def __init__(self, pid: int, directory: Path) -> None:
        self._enter = ["nsenter", f"--target={pid}", "--user", "--net", "--mount", "--preserve-credentials"]
        self.directory = directory
        for node in NODES:
            (directory / node).mkdir()
            self.configure(node)

    def configure(self, node: str, cloud: str = "none") -> None:
        """Write a node's configuration: one group with an IPv4 and an IPv6 VIP."""
        own, others = f"10.0.0.{node[1:]}", [other for other in NODES if other != node]
        common = {"interface": "eth0", "mac": mac(node), **({"primary": own} if cloud == "none" else {})}
        vips = [
            {"name": "web", "address": VIP, "prefix": 24, **common},
            {"name": "web6", "address": VIP6, "prefix": 64, **common},
        ]
        data = {
            "version": 1, "cloud": cloud, "router": False, "interfaces": [], "shared_interfaces": [],
            "groups": {"main": {"revision": "r1", "vips": vips}}, "vrrp": {"main": 51},
            "nodes": {mac(name): name for name in NODES},
            "neighbours": {own: {f"10.0.0.{other[1:]}": mac(other) for other in others}},
        }  # fmt: skip
        (self.directory / node / "config.json").write_text(json.dumps(data))

    def add_vlan(self) -> None:
        """Connect the nodes and the client to a VLAN, and give the group a VIP there."""
        subprocess.run([*self._enter, "sh", "-c", VLAN], check=True)
        for node in NODES:
            file = self.directory / node / "config.json"
            data = json.loads(file.read_text())
            vip = {"name": "dmz", "address": IN_VLAN, "prefix": 24, "interface": "vlan3", "mac": mac(node)}
            data["groups"]["main"]["vips"].append({**vip, "primary": f"10.0.3.{node[1:]}"})
            file.write_text(json.dumps(data))

    def plug(self, machine: str, name: str, address: str) -> None:
        """Give a machine one more interface in the same network."""
        lines = f"link add more type veth peer name {name} netns {machine}\nlink set more master br0 up\n"
        subprocess.run([*self._enter, "ip", "-batch", "-"], input=lines, text=True, check=True)
        self.run(machine, "sh", "-c", f"ip link set {name} up; ip address add {address} dev {name}")

    def argv(self, machine: str, *argv: str) -> list[str]:
        """Return the command line that runs a program on a machine."""
        return [*self._enter, "ip", "netns", "exec", machine, *argv]

    def run(self, machine: str, *argv: str, **environment: str) -> subprocess.CompletedProcess[str]:
        """Run a program on a machine."""
        return subprocess.run(
            self.argv(machine, *argv),
            env={**os.environ, "PYTHONPATH": str(LIBRARY), **environment},
            capture_output=True, text=True, timeout=60, check=False,
        )  # fmt: skip

    def permit(self, machine: str, *addresses: str) -> None:
        """Drop what a machine sends from other IPv4 addresses, as a port does in OpenStack."""
        port, allowed = f"port{machine[1:]}", ", ".join(addresses)
        rules = f"""
            table bridge {port}
            delete table bridge {port}
            table bridge {port} {{
              chain spoofed {{
                type filter hook prerouting priority 0;
                iifname {port} arp saddr ip != {{ {allowed} }} drop
                iifname {port} ip saddr != {{ {allowed} }} drop
              }}
            }}
        """
        subprocess.run([*self._enter, "nft", "--file", "-"], input=rules, text=True, check=True)

    def cloudvip(self, node: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Run the command `cloudvip` on a node."""
        return self.run(node, sys.executable, "-c", PROGRAM, str(self.directory / node), "cloudvip", *arguments)

    def paste(self, node: str, remedy: str) -> subprocess.CompletedProcess[str]:
        """Run a remedy in a node's shell, which knows the command `cloudvip`."""
        program = shlex.join([sys.executable, "-c", PROGRAM, str(self.directory / node), "cloudvip"])
        return self.run(node, "sh", "-c", f'cloudvip() {{ {program} "$@"; }}; {remedy}')

    @contextmanager
    def service(self, node: str, *arguments: str) -> Iterator[None]:
        """Run the command `cloudvip` in the background on a node during the block."""
        argv = self.argv(node, sys.executable, "-c", PROGRAM, str(self.directory / node), "cloudvip", *arguments)
        with subprocess.Popen(argv, env={**os.environ, "PYTHONPATH": str(LIBRARY)}) as process:
            try:
                yield
            finally:
                process.kill()

    def agent(self, node: str, action: str, *wrapper: str, level: int = 0) -> int:
        """Run an action of the resource agent as Pacemaker does a recurring one, and return its exit code.

        `wrapper` is a command that runs the agent.
        """
        environment = {"group": "main", "CRM_meta_interval": "5000"}
        argv = (*wrapper, sys.executable, "-c", PROGRAM, str(self.directory / node), "vips", action)
        keys = {f"OCF_RESKEY_{name}": value for name, value in environment.items()}
        return self.run(node, *argv, OCF_CHECK_LEVEL=str(level), **keys).returncode

    def audit(self, node: str, *wrapper: str) -> int:
        """Run the resource agent's monitor of level 10, without the cached result of the previous audit."""
        (self.directory / node / "run/audit-main.json").unlink(missing_ok=True)
        return self.agent(node, "monitor", *wrapper, level=10)

    def announcers(self, node: str) -> list[int]:
        """Return the PIDs of a node's background processes that still announce its VIPs."""
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if str(self.directory / node).encode() in (process / "cmdline").read_bytes():
                    found.append(int(process.name))
        return found

    def silence(self) -> None:
        """Kill all announcers, so that the nodes only answer ARP, as if their processes were frozen or dead."""
        for process in (process for node in NODES for process in self.announcers(node)):
            os.kill(process, signal.SIGKILL)

    def talk(self, address: str = VIP, machine: str = "n3") -> None:
        """Make a machine resolve an address by ARP or neighbour discovery, by connecting to it."""
        family = "AF_INET6" if ":" in address else "AF_INET"
        program = f"import socket; socket.socket(socket.{family}).connect_ex(({address!r}, 9))"
        self.run(machine, sys.executable, "-c", program)

    def mistake(self, owner: str, address: str = VIP, machine: str = "n3") -> None:
        """Set a machine's neighbour entry for an address to the MAC address of `owner`."""
        self.run(machine, "ip", "neigh", "replace", address, "lladdr", mac(owner), "dev", "eth0", "nud", "reachable")

    def has(self, machine: str, address: str = VIP) -> bool:
        """Return whether an interface of the machine has the address."""
        return f" {address}/" in self.run(machine, "ip", "address").stdout

    def neighbour(self, address: str = VIP, machine: str = "n3") -> str:
        """Return the owner of an address according to a machine's neighbour table, or "" without an entry."""
        found: list[dict[str, Any]] = json.loads(self.run(machine, "ip", "-json", "neigh", "show", address).stdout)
        macs = {mac(name): name for name in MACHINES}
        return macs[found[0]["lladdr"]] if found and "lladdr" in found[0] else ""

    def log(self, node: str) -> str:
        """Return the node's log."""
        file = self.directory / node / "log"
        return file.read_text() if file.exists() else ""


@contextmanager
def network(directory: Path) -> Iterator[Network]:
    """Make the machines, and remove them afterwards."""
    argv = ["unshare", "--user", "--map-root-user", "--net", "--mount", "sh", "-c", SETUP]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            assert process.stdout.readline() == "ready\n"
            yield Network(process.pid, directory)
        finally:
            process.kill()

# SPDX-License-Identifier: GPL-3.0-or-later
"""A node in network namespaces with firewall rules like those of cloud images, and the hosts that send it packets."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from itertools import count, cycle
from pathlib import Path
from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.shipping import firewall_trial

from lab.fabric import ns
from tests.integration.playing import script
from tests.unit.interpreter import ENVIRONMENT, ROOT, interpreter

MODULE = """
import io, sys
sys.path.insert(0, {path!r})
from {package}.modules import {name}
sys.stdin = io.TextIOWrapper(io.BytesIO({arguments}))
{name}.main()
"""
NODE, PEER, STRANGER, FAR, FORBIDDEN, VIP = "node", "peer", "stranger", "far", "forbidden", "vip"
ADDRESSES = {
    NODE: ("192.0.2.11", "2001:db8:0:1::11"),
    PEER: ("192.0.2.12", "2001:db8:0:1::12"),
    STRANGER: ("192.0.2.99", "2001:db8:0:1::99"),
    FAR: ("198.51.100.2", "2001:db8:0:2::2"),
    # In the subnet of FAR, but the node's own rules block forwarding to this address.
    FORBIDDEN: ("198.51.100.66", ""),
    VIP: ("192.0.2.50", "2001:db8:0:1::50"),
}
PEERS = [*ADDRESSES[PEER], "192.0.2.13"]
COROSYNC = {"protocol": "udp", "ports": "5405-5412"}
VRRP = {"protocol": "vrrp"}
# The UDP ports and the IP protocol numbers to which the senders send.
PORTS, PROTOCOLS = (5404, 5405, 5412, 5413), (112, 253)
ALL = {"udp 5405", "udp 5412", "protocol 112"}
# The links get fixed MAC addresses for static neighbour entries. In the first second of a link, IPv6's duplicate
# address detection delays addresses without `nodad`, and neighbour discovery fails.
MAC = "02:00:00:00:00:0"
HTTP, SSH = 8080, 22

# The relevant part of the rules in OCI's images.
RULES_V4 = """# CLOUD_IMG: This file was created/modified by the Cloud Image build process
# iptables configuration for Oracle Cloud Infrastructure

*filter
:INPUT ACCEPT [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [463:49013]
:InstanceServices - [0:0]
-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p icmp -j ACCEPT
-A INPUT -i lo -j ACCEPT
-A INPUT -p udp --sport 123 -j ACCEPT
-A INPUT -p tcp -m state --state NEW -m tcp --dport 22 -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-host-prohibited
-A FORWARD -d 198.51.100.66/32 -j DROP
-A FORWARD -j REJECT --reject-with icmp-host-prohibited
-A OUTPUT -d 169.254.0.0/16 -j InstanceServices
-A InstanceServices -d 169.254.0.2/32 -p tcp -m owner --uid-owner 0 -m tcp --dport 3260 -m comment --comment "See the \
Oracle-Provided Images section" -j ACCEPT
-A InstanceServices -d 169.254.0.0/16 -p tcp -m tcp -j REJECT --reject-with tcp-reset
COMMIT
"""
RULES_V6 = """*filter
:INPUT DROP [0:0]
:FORWARD DROP [0:0]
:OUTPUT ACCEPT [0:0]
-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p ipv6-icmp -j ACCEPT
-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT
COMMIT
"""
NFTABLES = """#!/usr/sbin/nft -f

flush ruleset

include "/etc/nftables.d/*.nft"

table inet filter {
\tchain input {
\t\ttype filter hook input priority filter; policy drop;
\t\tct state established,related accept
\t\tmeta l4proto { icmp, ipv6-icmp } accept
\t\ttcp dport 22 accept
\t}
\tchain forward {
\t\ttype filter hook forward priority filter; policy drop;
\t\tip daddr 198.51.100.66 drop
\t}
}
"""
# A second table in its own file, which rejects with a rule instead of the chain's policy.
NFTABLES_MORE = """table ip extra {
\tchain guard {
\t\ttype filter hook input priority 10; policy accept;
\t\tct state established,related accept
\t\ttcp dport 22 accept
\t\tjump refuse
\t}
\tchain refuse {
\t\tcounter reject with icmp type host-prohibited
\t}
\tchain through {
\t\ttype filter hook forward priority 10; policy accept;
\t\tgoto refuse
\t}
}
"""
# The relevant chains of ufw, in the order in which ufw loads them. `{ufw}` is ufw or ufw6.
UFW_FRAME = """*filter
:INPUT DROP [0:0]
:FORWARD DROP [0:0]
:{ufw}-before-input - [0:0]
:{ufw}-user-input - [0:0]
:{ufw}-after-input - [0:0]
:{ufw}-skip-to-policy-input - [0:0]
:{ufw}-user-forward - [0:0]
:{ufw}-after-forward - [0:0]
-A INPUT -j {ufw}-before-input
-A INPUT -j {ufw}-user-input
-A INPUT -j {ufw}-after-input
-A {ufw}-skip-to-policy-input -j DROP
-A FORWARD -j {ufw}-user-forward
-A FORWARD -j {ufw}-after-forward
-A {ufw}-user-input -p tcp --dport 22 -j ACCEPT
COMMIT
"""
UFW_FILES = {
    "before": """*filter
:{ufw}-before-input - [0:0]
# Answers.
-A {ufw}-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A {ufw}-before-input -m conntrack --ctstate INVALID -j DROP
COMMIT
""",
    "after": """*filter
:{ufw}-after-input - [0:0]
:{ufw}-after-forward - [0:0]
-A {ufw}-after-input -p tcp --dport 445 -j {ufw}-skip-to-policy-input

# The last line.
COMMIT
""",
}
UNITS = {
    "iptables": ("netfilter-persistent.service", ""),
    "nftables": (
        "nftables.service",
        "{ path=/usr/sbin/nft ; argv[]=/usr/sbin/nft -f /etc/nftables.conf ; ignore_errors=no ; pid=0 }",
    ),
    "firewalld": ("firewalld.service", ""),
}
# A stub of systemctl. Each `is-active` prints the next two lines of the file `engines` as the engines' states, and then
# the states of the other units.
SYSTEMCTL = """#!/bin/sh
cd {root}
case "$1" in
  show) cat units ;;
  is-active)
    head -n 2 engines; sed -i 1,2d engines
    shift 3
    for unit; do grep -A 1 $unit units | grep -q =active && echo active || echo inactive; done
    exit 3 ;;
  *) exit 1 ;;
esac
"""
# Code that takes the capability to make namespaces from a module, as the root of a container lacks it.
WITHOUT_SYS_ADMIN = """
import ctypes
header, sets = (ctypes.c_uint32 * 2)(0x20080522, 0), (ctypes.c_uint32 * 6)()
ctypes.CDLL(None).capget(header, sets)
sets[0] &= ~(1 << 21)
ctypes.CDLL(None).capset(header, sets)
"""
_numbers = count()


def vip_on(interface: str) -> dict[str, Any]:
    """Return the part of a model's VIP that the role reads."""
    address = {"near": ADDRESSES[VIP][0], "far": "198.51.100.50"}[interface]
    return {"address": address, "bindings": {NODE: {"interface": interface}}}


class Host:
    """A node with a firewall, and sockets that show which packets pass it."""

    def __init__(self, root: Path, provider: str, program: str = "nft") -> None:
        """Create the node's directory. `make` creates its namespaces.

        `provider` is the firewall that loads the rules, or "none". `program` is the backend of iptables: nft or legacy.
        """
        self.root = root
        self.provider = provider
        self.etc = root / "etc"
        self._bin = root / "bin"
        self.name = f"cvfw-{os.getpid()}-{next(_numbers)}"
        self._sockets: dict[tuple[int, str], socket.socket] = {}
        self._hidden: list[str] = []
        self.environment: dict[str, str] = {}
        # Further arguments of `mount`, for each program that runs on the node.
        self.mounts: list[str] = []
        self._preamble = ""
        self.source_ports = cycle(range(10000, 32000))
        self._files(program)

    def _files(self, program: str) -> None:
        for directory in (self._bin, self.etc / "iptables", self.etc / "nftables.d", self.etc / "firewalld/policies"):
            directory.mkdir(parents=True)
        for name in ("alternatives", "group", "ld.so.cache", "nsswitch.conf", "passwd", "protocols", "services"):
            source = Path("/etc", name)
            if source.is_dir():
                shutil.copytree(source, self.etc / name, symlinks=True)
            elif source.exists():
                shutil.copy(source, self.etc / name)
        unit, start = UNITS.get(self.provider, ("", ""))
        states = [f"Id={unit}\nActiveState=active\nUnitFileState=enabled\nExecStart={start}\n"] if unit else []
        (self.root / "units").write_text("\n".join([*states, "Id=other.service\nActiveState=inactive\n"]))
        self.program("systemctl", SYSTEMCTL.format(root=self.root))
        for command in ("iptables", "ip6tables"):
            for part in ("", "-save", "-restore"):
                (self._bin / (command + part)).symlink_to(f"/usr/sbin/xtables-{program}-multi")
        if self.provider == "iptables":
            (self.etc / "iptables/rules.v4").write_text(RULES_V4)
            (self.etc / "iptables/rules.v4").chmod(0o640)
            (self.etc / "iptables/rules.v6").write_text(RULES_V6)
        if self.provider == "ufw":
            self.install_ufw("yes")
        if self.provider == "nftables":
            # The file has no final newline, which nft accepts.
            (self.etc / "nftables.conf").write_text(NFTABLES.rstrip())
            (self.etc / "nftables.d/more.nft").write_text(NFTABLES_MORE)

    def install_ufw(self, enabled: str) -> None:
        """Write the configuration files of ufw."""
        (self.etc / "ufw").mkdir()
        (self.etc / "ufw/ufw.conf").write_text(f"# ENABLED=yes starts it at boot.\nENABLED={enabled}\n")
        for six in ("", "6"):
            for name, text in UFW_FILES.items():
                (self.etc / f"ufw/{name}{six}.rules").write_text(text.format(ufw=f"ufw{six}"))
                (self.etc / f"ufw/{name}{six}.rules").chmod(0o640)

    def program(self, name: str, text: str) -> None:
        """Install a stub that precedes this machine's program in the node's PATH."""
        (self._bin / name).write_text(text)
        (self._bin / name).chmod(0o755)

    @contextmanager
    def make(self) -> Iterator[Host]:
        """Create the namespaces and load the rules, for the duration of the block."""
        with ExitStack() as stack:
            for part in (NODE, "near", FAR):
                stack.callback(ns.delete, f"{self.name}-{part}")
                ns.create(f"{self.name}-{part}")
            self._links()
            for key, (kind, protocol, port) in self._listened().items():
                stack.enter_context(self._listen(key, kind, protocol, port))
            stack.enter_context(self.serve(NODE, SSH))
            stack.enter_context(self.serve(FAR, HTTP))
            self.boot()
            yield self

    def _links(self) -> None:
        node, near, far = (f"{self.name}-{part}" for part in (NODE, "near", FAR))
        steps = {
            node: [
                f"link add near address {MAC}1 type veth peer name node address {MAC}2 netns {near}",
                f"link add far address {MAC}3 type veth peer name node address {MAC}4 netns {far}",
                "addr add 192.0.2.11/24 dev near",
                "addr add 2001:db8:0:1::11/64 dev near nodad",
                f"addr add {ADDRESSES[VIP][0]}/24 dev near",
                f"addr add {ADDRESSES[VIP][1]}/64 dev near nodad",
                "addr add 198.51.100.1/24 dev far",
                "addr add 2001:db8:0:2::1/64 dev far nodad",
                *(f"link set {link} up" for link in ("near", "far")),
                *(f"neigh add {ADDRESSES[who][1]} lladdr {MAC}2 dev near" for who in (PEER, STRANGER)),
                f"neigh add {ADDRESSES[FAR][1]} lladdr {MAC}4 dev far",
            ],
            near: [
                *(f"addr add {ADDRESSES[who][0]}/24 dev node" for who in (PEER, STRANGER)),
                *(f"addr add {ADDRESSES[who][1]}/64 dev node nodad" for who in (PEER, STRANGER)),
                "link set node up",
                *(f"neigh add {ADDRESSES[where][1]} lladdr {MAC}1 dev node" for where in (NODE, VIP)),
                "route add default via 192.0.2.11",
                "route add default via 2001:db8:0:1::11",
            ],
            far: [
                *(f"addr add {a}/24 dev node" for a in ("198.51.100.2", "198.51.100.66")),
                "addr add 2001:db8:0:2::2/64 dev node nodad",
                "link set node up",
                f"neigh add 2001:db8:0:2::1 lladdr {MAC}3 dev node",
                "route add default via 198.51.100.1",
                "route add default via 2001:db8:0:2::1",
            ],
        }
        for name, lines in steps.items():
            subprocess.run(["ip", "-n", name, "-batch", "-"], input="\n".join(lines), text=True, check=True)
        with ns.enter(node):
            for file in ("ipv4/ip_forward", "ipv6/conf/all/forwarding"):
                Path("/proc/sys/net", file).write_text("1")

    @staticmethod
    def _listened() -> dict[tuple[int, str], tuple[int, int, int]]:
        return {
            (version, name): value
            for version in (4, 6)
            for name, value in (
                *((f"udp {port}", (socket.SOCK_DGRAM, 0, port)) for port in PORTS),
                *((f"protocol {number}", (socket.SOCK_RAW, number, 0)) for number in PROTOCOLS),
            )
        }

    def _listen(self, key: tuple[int, str], kind: int, protocol: int, port: int) -> socket.socket:
        found = ns.socket_in(f"{self.name}-{NODE}", _family(key[0]), kind, protocol)
        found.bind((ADDRESSES[NODE][key[0] == 6], port))
        found.setblocking(False)
        self._sockets[key] = found
        return found

    @contextmanager
    def serve(self, where: str, port: int) -> Iterator[None]:
        """Listen at a TCP port of all addresses while the block runs."""
        with ns.enter(f"{self.name}-{where}"):
            server = socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True, backlog=128)
        with server:
            yield

    def unit(self, name: str, state: str) -> None:
        """Set the state that the stub of systemctl reports for a unit."""
        text = re.sub(rf"(Id={name}\nActiveState=).*", rf"\1{state}", (self.root / "units").read_text())
        new = "" if f"Id={name}\n" in text else f"\nId={name}\nActiveState={state}\n"
        (self.root / "units").write_text(text + new)

    def hide(self, *programs: str) -> None:
        """Make these programs of this machine unusable on the node."""
        self._hidden += programs

    def command(self, *argv: str) -> dict[str, Any]:
        """Return the arguments with which `subprocess` runs a program on the node, with the node's /etc."""
        # Mounting /dev/null over a program hides it, because a device cannot be executed.
        binds = [(self.etc, "/etc"), *(("/dev/null", os.path.realpath(program)) for program in self._hidden)]
        mounts = [*self.mounts, *(f"--bind {source} {target}" for source, target in binds)]
        return {
            "args": [
                *("nsenter", f"--net=/run/netns/{self.name}-{NODE}"),
                *("unshare", "--mount", "--propagation", "private"),
                *(
                    "sh",
                    "-c",
                    "".join(f"mount {each} && " for each in mounts) + 'exec "$@"',
                    "sh",
                    *argv,
                ),
            ],
            "env": {**ENVIRONMENT, **self.environment, "PATH": f"{self._bin}:/usr/sbin:/usr/bin:/sbin:/bin"},
            "cwd": ROOT / "collections",
        }

    def run(self, *argv: str, stdin: str = "", check: bool = True) -> str:
        """Run a program on the node, and return its standard output."""
        done = subprocess.run(
            **self.command(*argv),
            input=stdin,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        assert not check or done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def boot(self) -> None:
        """Load the rules as the services do at boot."""
        if self.provider == "iptables":
            self.run("iptables-restore", "/etc/iptables/rules.v4")
            self.run("ip6tables-restore", "/etc/iptables/rules.v6")
        if self.provider == "nftables":
            self.run("nft", "-f", "/etc/nftables.conf")
        if self.provider == "firewalld":
            # The stub of firewalld filters nothing, but the role needs its table for a trial.
            self.run("nft", "add", "table", "inet", "firewalld")
        if self.provider == "ufw":
            for six in ("", "6"):
                self.run(f"ip{six}tables-restore", stdin=UFW_FRAME.format(ufw=f"ufw{six}"))
                for name in UFW_FILES:
                    self.run(f"ip{six}tables-restore", "--noflush", f"/etc/ufw/{name}{six}.rules")
            self.run("iptables", "-A", "ufw-user-forward", "-d", ADDRESSES[FORBIDDEN][0], "-j", "DROP")

    def rules(self) -> str:
        """All rules, without their counters."""
        if self.provider == "nftables":
            return stable(self.run("nft", "list", "ruleset"))
        return stable(self.run("iptables-save") + self.run("ip6tables-save"))

    def files(self) -> dict[str, bytes]:
        """Every file below /etc that rules are loaded from."""
        names = ("iptables", "nftables.conf", "nftables.d", "cloudvip", "cloudvip-firewall.json", "firewalld", "ufw")
        found = (path for name in names for path in (self.etc / name, *(self.etc / name).rglob("*")))
        return {str(path.relative_to(self.etc)): path.read_bytes() for path in found if path.is_file()}

    def filter(self, *, check: bool = False, **options: Any) -> dict[str, Any]:
        """Run the module packet_filter and return its result. By default, it opens both engines' ports to the peers."""
        wanted = {"peers": PEERS, "services": [COROSYNC, VRRP], "forward": True, **options}
        return self.module("packet_filter", check=check, **wanted)

    def open(self, openings: dict[str, Any], release: Path | None = None) -> dict[str, Any]:
        """Open the firewall for exactly these options of the module packet_filter, and return the result."""
        return self.module("packet_filter", release=release, **openings)

    @contextmanager
    def running_first(self, preamble: str) -> Iterator[None]:
        """Run some Python code before each module, for the duration of the block."""
        self._preamble = preamble
        try:
            yield
        finally:
            self._preamble = ""

    def close(self) -> dict[str, Any]:
        """Undo `open`, and return the result."""
        return self.module("packet_filter", state="absent")

    def module(self, name: str, *, check: bool = False, release: Path | None = None, **options: Any) -> dict[str, Any]:
        """Run a module on the node, and return its result. `release` is a directory with another version's plugins."""
        options |= {} if release else {"code": firewall_trial()}
        arguments = json.dumps({"ANSIBLE_MODULE_ARGS": {**options, "_ansible_check_mode": check}}).encode()
        package = "plugins" if release else "ansible_collections.cloudvip.ha.plugins"
        program = MODULE.format(path=str(release or ""), package=package, name=name, arguments=arguments)
        said = self.run(str(interpreter()), stdin=self._preamble + program, check=False)
        answer: dict[str, Any] = json.loads(said)
        return answer

    def play(
        self, *plays: str, engines: str = "", check: bool = False, good: bool | None = True, **variables: Any
    ) -> tuple[list[int], str]:
        """Run task files of the role, and return each play's number of changes, and the output.

        :param plays: the names of task files, with a space between those of one play
        :param good: whether the run has to succeed; None if it may succeed or fail
        :param engines: the engines' states that systemctl reports, in order; after these, it reports `inactive`
        """
        answers = [*engines.split(), *["inactive"] * 8]
        (self.root / "engines").write_text("".join(f"{answer}\n" for answer in answers))
        addresses = dict(zip((NODE, "v4", "v6"), (ADDRESSES[NODE][0], *ADDRESSES[PEER]), strict=True))
        vips = [vip_on(name) for name in ("near", "far")]
        model = {
            "engine": "pacemaker",
            "router": True,
            "nodes": list(addresses),
            "addresses": addresses,
            "groups": [{"vips": vips}],
        }
        variables = {"cloudvip_model": {**model, **variables.pop("model", {})}, **variables}
        tasks = [
            [{"include_role": {"name": "cloudvip.ha.firewall", "tasks_from": entry}} for entry in names.split()]
            for names in plays
        ]
        playbook = [{"hosts": "all", "gather_facts": False, "tasks": entries} for entries in tasks]
        arguments = ("--connection=local", *(("--check", "--diff") if check else ()))
        played = script(self.root, playbook, f"{NODE},", *arguments, **variables)
        printed = self.run(str(interpreter()), stdin=played, check=bool(good))
        assert good in (None, "failed=0" in printed), printed
        return [text.count("\nchanged:") for text in printed.split("PLAY [all]")[1:]], printed

    def send(self, who: str, what: str, version: int, text: str) -> None:
        """Send one packet to the node."""
        kind, protocol, port = self._listened()[version, what]
        with ns.socket_in(f"{self.name}-near", _family(version), kind, protocol) as sender:
            sender.bind((ADDRESSES[who][version == 6], 0))
            sender.sendto(text.encode(), (ADDRESSES[NODE][version == 6], port))

    def received(self) -> Iterator[tuple[int, str, str]]:
        """Yield the IP version, the port or protocol, and the text of each packet that has arrived."""
        for (version, what), receiver in self._sockets.items():
            while True:
                try:
                    data = receiver.recv(2048)
                except BlockingIOError:
                    break
                header = 20 if version == 4 and what.startswith("protocol") else 0
                yield version, what, data[header:].decode()

    def heard(self) -> dict[str, set[str]]:
        """Return the ports and protocols that the peer and the stranger reach.

        Asserts that SSH is open, and that IPv4 and IPv6 agree.
        """
        for version, what in self._sockets:
            for who in (STRANGER, PEER):
                self.send(who, what, version, who)
        for version in (4, 6):
            for who in (STRANGER, PEER):
                # When this connection is established, all earlier packets have arrived.
                assert self.connects(who, NODE, SSH, version)
        arrived = list(self.received())
        found = {version: {(who, what) for v, what, who in arrived if v == version} for version in (4, 6)}
        assert found[4] == found[6]
        return {name: {what for who, what in found[4] if who == name} for name in (PEER, STRANGER)}

    def connects(self, who: str, where: str, port: int, version: int, seconds: float = 0.5) -> bool:
        """Return whether a TCP connection from `who` to `where` succeeds."""
        with ns.socket_in(f"{self.name}-near", _family(version), socket.SOCK_STREAM) as client:
            client.bind((ADDRESSES[who][version == 6], 0))
            return _connects(client, (ADDRESSES[where][version == 6], port), seconds)

    def forwards(self) -> set[int]:
        """Return the IP versions for which the node forwards the stranger's packets."""
        return {version for version in (4, 6) if self.connects(STRANGER, FAR, HTTP, version)}


def stable(listed: str) -> str:
    """Remove the comments and the counters from a listing of rules."""
    return re.sub(r"^#.*\n|\[\d+:\d+]|packets \d+ bytes \d+", "", listed, flags=re.MULTILINE)


def _family(version: int) -> int:
    return socket.AF_INET6 if version == 6 else socket.AF_INET


def socket_of(user: int, netns: str | Path) -> socket.socket:
    """Return a TCP socket in `netns` that this user has opened, so that a firewall's owner match sees that user."""
    with ns.enter(netns):
        os.seteuid(user)
        try:
            return socket.socket()
        finally:
            os.seteuid(0)


def _connects(client: socket.socket, address: tuple[str, int], seconds: float) -> bool:
    client.settimeout(seconds)
    try:
        client.connect(address)
    except OSError:
        return False
    return True

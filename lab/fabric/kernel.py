# SPDX-License-Identifier: GPL-3.0-or-later
"""The data plane: one network namespace that routes as a VCN does, and the VNICs that plug into it.

All kernel calls run in one worker thread inside the VCN's namespace. The public methods may be called from any thread,
but only one at a time, which the control plane's lock ensures.
"""

from __future__ import annotations

import asyncio
import errno
import itertools
import subprocess
import time
from collections.abc import Callable, Mapping
from importlib import resources
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from pyroute2 import IPRoute

from lab.fabric import ipv6, links, ns, security
from lab.fabric.netlink import LinkWatch, RouteSocket
from lab.fabric.nft import Nft
from lab.fabric.plan import Desired, Member, Members, RuleSpec, Steps, plan, port_name, steps
from lab.fabric.view import Port, SubnetView, View
from lab.paths import VCN_NETNS
from lab.topology import API_ADDRESS, METADATA_ADDRESS

MTU = 9000
SINK = "cvlsink"
_OWN_SUBNET_PREFERENCE = 50
_ROUTE_TABLE_PREFERENCE = 51
_EMPTY_VIEW = View((), (), (), ())

OnMoved = Callable[[str, str, int], None]
"""A callback for when the network has moved a private IP.

Its arguments are the OCID, the port that now gets the packets, and the time (monotonic ns).
"""


def _element(member: Member) -> str:
    return " . ".join(f'"{part}"' if isinstance(part, str) else str(part) for part in member)


class Fabric:
    """Emulates a VCN with the kernel's routing and nftables.

    Raises OSError and NftError on unexpected kernel errors.
    """

    def __init__(self, on_moved: OnMoved) -> None:
        self._on_moved = on_moved
        self._view = _EMPTY_VIEW
        self._current = Desired()
        self._commands = ""
        self._ipv6: set[ipv6.Entry] = set()
        self._plugged: dict[int, Port] = {}  # the ports that are plugged in, by interface index
        self._up: dict[str, int] = {}  # port name -> interface index, for links that have a carrier
        self._ids: dict[str, int] = {}
        self._silent: set[str] = set()  # instances whose traffic is dropped
        self._cut: set[tuple[str, str]] = set()  # (source, target) instances between which traffic is dropped
        self._numbers = itertools.count(1)
        self._executor = ns.executor_in(VCN_NETNS, self._open)

    def _open(self) -> None:
        self._ip = IPRoute()
        self._routes = RouteSocket()
        self._watch = LinkWatch()
        self._nft = Nft()

    async def _run(self, function: Callable[..., Any], *args: Any) -> Any:
        return await asyncio.get_running_loop().run_in_executor(self._executor, function, *args)

    # -- set-up ------------------------------------------------------------------------------------------------------

    async def build(self, view: View) -> None:
        """Turn the empty namespace into a VCN: add its addresses, a packet-dropping device, the uplink and rules."""
        await self._run(self._build, view)
        asyncio.get_running_loop().add_reader(self._watch.fileno(), self._on_link_event)

    def _build(self, view: View) -> None:
        for key, value in {
            "ipv4/ip_forward": 1,
            "ipv4/conf/all/send_redirects": 0,
            "ipv4/conf/default/send_redirects": 0,
            "ipv4/conf/all/rp_filter": 0,
            "ipv4/conf/default/rp_filter": 0,
            "ipv4/conf/default/proxy_arp": 1,
            "ipv6/conf/default/disable_ipv6": 1,
            "ipv6/conf/all/forwarding": 1,
            "ipv6/conf/all/proxy_ndp": 1,
            "ipv6/conf/default/proxy_ndp": 1,
            "ipv6/conf/default/accept_dad": 0,
        }.items():
            links.sysctl(key, value)
        lo = self._index("lo")
        # Add the gateways first: the kernel uses the first address as the source of its own packets.
        for address in [*(str(s.gateway) for s in view.subnets), API_ADDRESS, METADATA_ADDRESS]:
            self._ip.addr("add", index=lo, address=address, prefixlen=32)
        # Subnets are routed to this sink device, so that proxy ARP answers for unused addresses too. Its packets are
        # dropped.
        subprocess.run(["ip", "tuntap", "add", SINK, "mode", "tun"], check=True)
        # Give the packet-dropping sink device the full MTU. Otherwise a sender would learn a smaller path MTU while a
        # node is down, and keep fragmenting.
        self._ip.link("set", ifname=SINK, mtu=MTU, state="up")
        for subnet in view.subnets:
            self._add_subnet(subnet)
        links.connect_uplink(self._ip)
        files = (resources.files("lab.fabric").joinpath(name) for name in ("rules.nft", "security.nft"))
        self._nft.run("".join(file.read_text(encoding="utf-8") for file in files))
        # Within a subnet, a VCN is not a router hop, so undo the TTL decrement of forwarding: VRRP requires a TTL of
        # 255. This needs iptables, because nft 1.0 cannot increment a TTL.
        subprocess.run(
            [
                "iptables-nft",
                "-t",
                "mangle",
                "-A",
                "FORWARD",
                "-i",
                "cv-+",
                "-o",
                "cv-+",
                "-j",
                "TTL",
                "--ttl-inc",
                "1",
            ],
            check=True,
        )

    async def add_subnet(self, subnet: SubnetView) -> None:
        """Add a subnet's gateway address, and route its unused addresses to a device that drops the packets.

        Idempotent.
        """
        await self._run(self._add_subnet, subnet)

    def _add_subnet(self, subnet: SubnetView) -> None:
        self._ip.addr("replace", index=self._index("lo"), address=str(subnet.gateway), prefixlen=32)
        self._ip.route("replace", dst=str(subnet.cidr), oif=self._index(SINK))

    # -- links -------------------------------------------------------------------------------------------------------

    async def plug(self, port: Port, netns: Path, gateway: IPv4Address, prefix: int, *, default_route: bool) -> None:
        """Give the instance that lives in `netns` its interface, configured as DHCP would configure it."""
        await self._run(self._plug, port, netns, gateway, prefix, default_route)

    def _plug(self, port: Port, netns: Path, gateway: IPv4Address, prefix: int, default_route: bool) -> None:
        self._add_link(port, netns)
        links.configure(port, netns, prefix, gateway if default_route else None)
        if default_route and self._has_ipv6(port):
            links.configure_ipv6(port, netns, ipv6.GATEWAY)
        self._link_up(port)

    async def plug_bare(self, port: Port, netns: Path) -> None:
        """Give the instance an interface that is down and has no address, like a newly attached secondary VNIC."""

        def work() -> None:
            self._add_link(port, netns)
            self._link_up(port)

        await self._run(work)

    def _add_link(self, port: Port, netns: Path) -> None:
        name = port_name(port.instance, port.interface)
        self._unplug(name)
        links.add(self._ip, port, netns, MTU)
        # Answer proxy ARP at once. The kernel's default is a random delay of up to 0.8 s.
        links.sysctl(f"ipv4/neigh/{name}/proxy_delay", 0)
        if self._has_ipv6(port):
            links.sysctl(f"ipv6/conf/{name}/disable_ipv6", 0)
            links.sysctl(f"ipv6/neigh/{name}/proxy_delay", 0)

    def _has_ipv6(self, port: Port) -> bool:
        return any(subnet.ipv6 for subnet in self._view.subnets if subnet.name == port.subnet)

    def _link_up(self, port: Port) -> None:
        name = port_name(port.instance, port.interface)
        index = self._index(name)
        self._ip.link("set", index=index, state="up")
        # State 0x80 is NUD_PERMANENT: like a VCN, the fabric never learns from ARP, including gratuitous ARP.
        self._ip.neigh("replace", dst=str(port.address), lladdr=port.mac, ifindex=index, state=0x80)
        self._plugged[index] = port
        if self._is_up(name):
            self._up[name] = index
        self._reconcile()

    def _on_link_event(self) -> None:
        """Handle netlink link events: when an instance sets its interface up or down, add or remove its routes."""
        carriers = self._watch.read()
        if carriers:
            following = asyncio.get_running_loop().run_in_executor(self._executor, self._follow_carriers, carriers)
            # Nothing awaits this future, so re-raise its exception for the loop's exception handler.
            following.add_done_callback(lambda done: done.result())

    def _follow_carriers(self, carriers: Mapping[int, bool]) -> None:
        for index, carrier in carriers.items():
            port = self._plugged.get(index)
            if port is None:
                continue
            name = port_name(port.instance, port.interface)
            if carrier and name not in self._up:
                self._up[name] = index
                self._reconcile()
            elif not carrier and name in self._up:
                self._forget(name)

    async def unplug(self, port: Port) -> None:
        """Remove a port's link, as when its instance is powered off. Does nothing if the link is already gone."""
        await self._run(self._unplug, port_name(port.instance, port.interface))

    def _unplug(self, name: str) -> None:
        self._plugged = {i: p for i, p in self._plugged.items() if port_name(p.instance, p.interface) != name}
        links.remove(self._ip, name)
        self._forget(name)

    async def set_link(self, instance: str, interface: str, *, up: bool) -> None:
        """Pull or plug an interface's cable: the instance sees its carrier go or come. Raises ValueError."""

        def work() -> None:
            (port,) = [p for p in self._view.ports if (p.instance, p.interface) == (instance, interface)]
            name = port_name(instance, interface)
            if up:
                self._link_up(port)
            else:
                self._ip.link("set", index=self._index(name), state="down")
                self._forget(name)

        await self._run(work)

    def _forget(self, name: str) -> None:
        self._up.pop(name, None)
        self._ipv6 = {entry for entry in self._ipv6 if entry.device != name}
        self._current = self._current.without_device(name)
        self._reconcile()

    def _index(self, name: str) -> int:
        return links.index_of(self._ip, name)

    # -- placement ---------------------------------------------------------------------------------------------------

    async def apply(self, view: View, commands: str = "") -> None:
        """Configure the kernel's routes and rules to implement the network description `view`.

        `commands` are additional nftables commands, which only run if they differ from those of the previous call.
        """

        def work() -> None:
            self._view = view
            self._reconcile()
            if commands != self._commands:
                self._nft.run(commands)
                self._commands = commands

        await self._run(work)

    def _reconcile(self) -> None:
        for floating in self._view.floatings:
            if floating.private_ip_id not in self._ids:
                self._ids[floating.private_ip_id] = next(self._numbers)
        while True:
            desired = plan(self._view, self._up, self._ids, self._silent, self._cut)
            try:
                self._apply(steps(self._current, desired))
            except OSError as error:
                # A crashed node's links can vanish before their netlink event arrives. Recompute the routes without
                # those links.
                lost = [name for name in self._up if not self._is_up(name)]
                if error.errno not in (errno.ENODEV, errno.ENETDOWN) or not lost:
                    raise
                for name in lost:
                    del self._up[name]
                    self._current = self._current.without_device(name)
            else:
                self._current = desired
                break
        wanted = ipv6.entries(self._view, self._up)
        ipv6.change(self._ipv6, wanted)
        for entry in (entry for entry in wanted - self._ipv6 if entry.moves):
            self._on_moved(entry.moves, entry.device, time.monotonic_ns())
        self._ipv6 = wanted

    def _is_up(self, name: str) -> bool:
        with links.ignore_missing_link():
            for index in self._ip.link_lookup(ifname=name):
                return bool(self._ip.link("get", index=index)[0].get("carrier"))
        return False

    def _apply(self, todo: Steps) -> None:
        """Apply the planned kernel changes, and record each as it succeeds, so that a retry can skip it."""
        now = self._current
        # Add the new nftables set members before changing the routes, and delete the old members afterwards, so that
        # the filter drops no packet during a move.
        self._change("add", todo.add_members)
        for name, members in todo.add_members.items():
            now.members[name].update(members)
        if todo.set_chains:
            lines = [line for port, chains in todo.set_chains.items() for line in security.commands(port, chains)]
            self._nft.run("\n".join(lines))
            now.chains.update(todo.set_chains)
        names = {number: ocid for ocid, number in self._ids.items()}
        for number, hop in todo.set_nexthops.items():
            self._routes.set_nexthop(number, hop.gateway, self._up[hop.device])
            now.nexthops[number] = hop
            self._on_moved(names[number], hop.device, time.monotonic_ns())
        for (table, destination), target in todo.set_routes.items():
            index = self._up[target.device] if target.device else None
            self._routes.set_route(table, destination, nexthop=target.nexthop, index=index, throws=target.throws)
            now.routes[table, destination] = target
        for table, destination in todo.del_routes:
            self._routes.del_route(table, destination)
            del now.routes[table, destination]
        for number in todo.del_nexthops:
            self._routes.del_nexthop(number)
            del now.nexthops[number]
        # Delete the old ip rules before adding new ones: a port's routing table is renumbered when a subnet is removed,
        # and the kernel rejects duplicate rules.
        for rule in todo.del_rules:
            self._rule("del", rule)
            now.rules.remove(rule)
        for rule in todo.add_rules:
            self._rule("add", rule)
            now.rules.add(rule)
        self._change("delete", todo.del_members)

    def _change(self, verb: str, sets: Members) -> None:
        lines = [
            f"{verb} element inet cvl {name} {{ {', '.join(sorted(map(_element, members)))} }}"
            for name, members in sets.items()
            if members
        ]
        if lines:
            self._nft.run("\n".join(lines))

    def _rule(self, verb: str, rule: RuleSpec) -> None:
        self._ip.rule(verb, iifname=rule.port, dst=str(rule.subnet), table=254, priority=_OWN_SUBNET_PREFERENCE)
        self._ip.rule(verb, iifname=rule.port, table=rule.table, priority=_ROUTE_TABLE_PREFERENCE)

    # -- fault injection ---------------------------------------------------------------------------------------------

    async def silence(self, instance: str, *, silent: bool) -> None:
        """Drop, or stop dropping, all traffic of an instance's VNICs, as if the machine had no power."""

        def work() -> None:
            self._silent = self._silent | {instance} if silent else self._silent - {instance}
            self._reconcile()

        await self._run(work)

    async def cut(self, pairs: set[tuple[str, str]], *, cut: bool) -> None:
        """Cut (or heal) every path from the first instance of each pair to the second, all in one step."""

        def work() -> None:
            self._cut = self._cut | pairs if cut else self._cut - pairs
            self._reconcile()

        await self._run(work)

    def close(self) -> None:
        asyncio.get_running_loop().remove_reader(self._watch.fileno())
        self._executor.shutdown()

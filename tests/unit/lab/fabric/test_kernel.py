# SPDX-License-Identifier: GPL-3.0-or-later
"""The fabric's changes in the kernel: links that vanish, atomic rule updates, and recovery from refused changes."""

from __future__ import annotations

import asyncio
import errno
import itertools
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network
from typing import Any

import pytest
from pyroute2 import NetlinkError

from lab.fabric import kernel
from lab.fabric.netlink import LinkWatch, RouteSocket
from lab.fabric.nft import Nft, NftError
from lab.fabric.plan import Desired
from lab.fabric.view import Admission, Floating, Port, Rule, SubnetView, View


class Vanishing:
    """A fake IPRoute that finds a link, but raises the given error when the link is used."""

    def __init__(self, code: int) -> None:
        self.code = code

    def link_lookup(self, **_: Any) -> tuple[int]:
        return (7,)

    def link(self, *_: Any, **__: Any) -> None:
        raise NetlinkError(self.code)


class Steady:
    """A fake IPRoute whose links all exist and are up. It refuses to add a rule twice, or to delete a missing one."""

    def __init__(self) -> None:
        self.rules: list[dict[str, Any]] = []

    def rule(self, verb: str, **rule: Any) -> None:
        if (verb == "add") is (rule in self.rules):
            raise NetlinkError(errno.EEXIST)
        (self.rules.append if verb == "add" else self.rules.remove)(rule)

    def link_lookup(self, **_: Any) -> tuple[int]:
        return (7,)

    def link(self, *_: Any, **__: Any) -> list[dict[str, int]]:
        return [{"carrier": 1}]


class Commands(Nft):
    """A fake nftables that records each transaction, and refuses those that start with `refused`."""

    def __init__(self) -> None:
        self.transactions: list[str] = []
        self.refused = "nothing"

    def run(self, commands: str) -> None:
        if commands.startswith(self.refused):
            raise NftError(commands)
        self.transactions.append(commands)

    def members(self, name: str) -> set[str]:
        """Return the elements of a set after all transactions so far."""
        found: set[str] = set()
        for line in "\n".join(self.transactions).splitlines():
            verb, _, rest = line.partition(f" element inet cvl {name} {{ ")
            members = set(rest.removesuffix(" }").split(", ")) if rest else set()
            assert verb != "delete" or members <= found, "nftables deletes no element that is not there"
            found = found - members if verb == "delete" else found | members
        return found

    def admitted(self, port: str) -> list[str]:
        """Return the port's ingress rules after all transactions so far."""
        found: list[str] = []
        for line in "\n".join(self.transactions).splitlines():
            if line == f"flush chain inet cvl {port}-ingress":
                found = []
            elif line.startswith(f"add rule inet cvl {port}-ingress "):
                found.append(line)
        return found


class Routes(RouteSocket):
    """A fake route socket that stores nexthops and routes, and refuses to set the keys in `refused`."""

    def __init__(self) -> None:
        self.kept: dict[Any, Any] = {}
        self.refused: set[Any] = set()

    def _set(self, key: Any, value: Any) -> None:
        if key in self.refused:
            raise OSError(errno.EINVAL, "refused")
        self.kept[key] = value

    def set_nexthop(self, number: int, gateway: IPv4Address, index: int) -> None:
        self._set(number, (gateway, index))

    def del_nexthop(self, number: int) -> None:
        del self.kept[number]

    def set_route(
        self,
        table: int,
        destination: IPv4Network,
        *,
        nexthop: int | None = None,
        index: int | None = None,
        throws: bool,
    ) -> None:
        assert not throws
        self._set((table, destination), (nexthop, index))

    def del_route(self, table: int, destination: IPv4Network) -> None:
        del self.kept[table, destination]


class News(LinkWatch):
    """A fake link watch that returns the given carrier states or, for None, raises a buffer overflow."""

    def __init__(self, carriers: dict[int, bool] | None) -> None:
        self._carriers = carriers

    def read(self) -> dict[int, bool]:
        if self._carriers is None:
            raise OSError(errno.ENOBUFS, "lost")
        return self._carriers


class Keeping(ThreadPoolExecutor):
    """An executor that keeps its futures, so that garbage collection does not report their unread exceptions."""

    def __init__(self) -> None:
        super().__init__(max_workers=1)
        self._kept: list[Future[Any]] = []

    def submit(self, *args: Any, **kwargs: Any) -> Future[Any]:
        self._kept.append(super().submit(*args, **kwargs))
        return self._kept[-1]


class Fabric(kernel.Fabric):
    """A fabric without a network namespace, which uses `ip` as its IPRoute."""

    def __init__(self, ip: Any, *up: str) -> None:
        self._ip = ip
        self._on_moved = lambda *_: None
        self._view = View((), (), (), ())
        self._current = Desired()
        self._plugged = {}
        self._up = {name: index for index, name in enumerate(up or ["cv-vr1-0"], 7)}
        self._ids = {}
        self._numbers = itertools.count(1)
        self._silent = set()
        self._ipv6 = set()
        self._commands = ""
        self._cut = set()
        self._nft = self.nft = Commands()
        self._routes = self.routes = Routes()
        self._executor = Keeping()

    def unplug_link(self) -> dict[str, int]:
        """Unplug vr1's link, and return the links that are still up."""
        self._unplug("cv-vr1-0")
        return self._up

    def link_is_up(self) -> bool:
        return self._is_up("cv-vr1-0")

    def hear(self, port: Port, carrier: bool) -> set[str]:
        """Report a change of a plugged port's carrier, and return the links that are up afterwards."""
        self._plugged = {9: port}
        self._follow_carriers({4: True, 9: carrier})
        return set(self._up)

    async def failure(self, port: Port, carriers: dict[int, bool] | None) -> str:
        """Deliver carrier events, or an overflow for None, and return the exception that the event loop reports."""
        reported: asyncio.Queue[str] = asyncio.Queue()
        loop = asyncio.get_running_loop()
        loop.set_exception_handler(lambda _, context: reported.put_nowait(str(context["exception"])))
        self._plugged = {9: port}
        self._watch = News(carriers)
        loop.call_soon(self._on_link_event)
        return await asyncio.wait_for(reported.get(), 10)


def test_unplugging_succeeds_if_the_link_vanishes_meanwhile() -> None:
    assert Fabric(Vanishing(errno.ENODEV)).unplug_link() == {}


def test_a_link_that_vanishes_during_a_query_counts_as_down() -> None:
    assert not Fabric(Vanishing(errno.ENODEV)).link_is_up()


def test_netlink_errors_other_than_enodev_are_raised() -> None:
    with pytest.raises(NetlinkError):
        Fabric(Vanishing(errno.EPERM)).unplug_link()


def test_a_port_is_up_as_long_as_its_instance_has_the_interface_up() -> None:
    port = Port("v", "vr1", "ens7", "02:00:17:00:00:01", IPv4Address("10.0.0.5"), "s", False)
    fabric = Fabric(None)
    assert fabric.hear(port, True) == {"cv-vr1-0", "cv-vr1-ens7"}
    assert fabric.hear(port, False) == {"cv-vr1-0"}


def attached(*places: str) -> View:
    """Return a view with one port for each argument, which has the form "node interface"."""
    ports = tuple(
        Port(place, node, interface, f"02:00:17:00:00:0{n}", IPv4Address(f"10.0.0.{n}"), "s", False)
        for n, place in enumerate(places, 2)
        for node, interface in [place.split()]
    )
    return View((SubnetView("s", IPv4Network("10.0.0.0/28"), IPv4Address("10.0.0.1")),), ports, (), ())


async def test_packet_drop_and_partition_faults_extend_to_a_nodes_new_interfaces_and_forget_removed_ones() -> None:
    fabric = Fabric(Steady())

    await fabric.apply(attached("vr1 ens3", "vr1 ens5", "vr2 ens3"))
    await fabric.silence("vr1", silent=True)
    await fabric.cut({("vr1", "vr2"), ("gone", "vr2")}, cut=True)
    assert fabric.nft.members("silent") == {'"cv-vr1-ens3"', '"cv-vr1-ens5"'}
    await fabric.apply(attached("vr1 ens3", "vr1 ens7", "vr2 ens3", "vr3 ens3"))
    assert fabric.nft.members("silent") == {'"cv-vr1-ens3"', '"cv-vr1-ens7"'}
    assert fabric.nft.members("cut") == {'"cv-vr1-ens3" . "cv-vr2-ens3"', '"cv-vr1-ens7" . "cv-vr2-ens3"'}
    await fabric.silence("vr1", silent=False)
    await fabric.cut({("vr1", "vr2")}, cut=False)
    await fabric.apply(attached("vr1 ens3", "vr1 ens5", "vr2 ens3"))
    assert fabric.nft.members("silent") == fabric.nft.members("cut") == set()


async def test_setting_or_clearing_a_silence_or_partition_twice_is_harmless() -> None:
    fabric = Fabric(Steady())

    await fabric.apply(attached("vr1 ens3", "vr2 ens3"))
    for broken in (False, True, True, False, False):
        await fabric.silence("vr1", silent=broken)
        await fabric.cut({("vr2", "vr1")}, cut=broken)
        assert bool(fabric.nft.members("silent")) is bool(fabric.nft.members("cut")) is broken


async def test_a_new_port_of_a_partitioned_node_is_blocked_before_its_routes_are_added() -> None:
    fabric = Fabric(Steady(), "cv-vr1-ens3", "cv-vr2-ens3", "cv-vr1-ens7")

    await fabric.apply(attached("vr1 ens3", "vr2 ens3"))
    await fabric.cut({("vr1", "vr2")}, cut=True)
    fabric.routes.refused = {(254, IPv4Network("10.0.0.4/32"))}
    with pytest.raises(OSError, match="refused"):
        await fabric.apply(attached("vr1 ens3", "vr2 ens3", "vr1 ens7"))

    assert '"cv-vr1-ens7" . "cv-vr2-ens3"' in fabric.nft.members("cut")


def held_by(*holders: str | None) -> View:
    view = attached("vr1 ens3", "vr2 ens3")
    floatings = tuple(Floating(f"vip{n}", IPv4Address(f"10.0.0.{n}"), h) for n, h in enumerate(holders, 7))
    return replace(view, floatings=floatings)


ONE = held_by("vr1 ens3", "vr1 ens3", None, "vr1 ens3")
OTHER = replace(
    held_by("vr2 ens3", "vr2 ens3", "vr2 ens3", None),
    ports=(replace(ONE.ports[0], admits=(Admission(IPv4Network("0.0.0.0/0"), 6),)), ONE.ports[1]),
    rules=(Rule("s", IPv4Network("10.9.0.0/28"), "vip9"),),
)


@pytest.mark.parametrize(("before", "after"), [(ONE, OTHER), (OTHER, ONE)], ids=["there", "back"])
@pytest.mark.parametrize(
    ("words", "keys"),
    [
        ("add", set()),
        ("nothing", {2}),
        ("nothing", {(254, IPv4Network("10.0.0.9/32")), (254, IPv4Network("10.0.0.10/32"))}),
        ("delete", set()),
    ],
    ids=["the first step", "the second nexthop", "a route", "the last step"],
)
async def test_the_previous_network_state_can_be_restored_after_the_kernel_refuses_a_route_or_nftables_change(
    before: View, after: View, words: str, keys: set[Any]
) -> None:
    ip = Steady()
    fabric = Fabric(ip, "cv-vr1-ens3", "cv-vr2-ens3")

    def kernel_state() -> list[Any]:
        nft = fabric.nft
        return [dict(fabric.routes.kept), nft.members("owned"), nft.admitted("cv-vr1-ens3"), list(ip.rules)]

    await fabric.apply(before)
    in_force = kernel_state()
    fabric.nft.refused, fabric.routes.refused = words, keys
    with pytest.raises((OSError, NftError)):
        await fabric.apply(after)
    fabric.nft.refused, fabric.routes.refused = "nothing", set()
    await fabric.apply(before)
    assert kernel_state() == in_force


@pytest.mark.parametrize(("carriers", "failure"), [({9: True}, "refused"), (None, "lost")])
async def test_an_error_while_handling_a_carrier_change_is_reported_to_the_event_loop(
    carriers: dict[int, bool] | None, failure: str
) -> None:
    view = attached("vr1 ens3")
    fabric = Fabric(Steady())
    fabric.routes.refused = {(254, IPv4Network("10.0.0.2/32"))}

    await fabric.apply(view)

    assert failure in await fabric.failure(view.ports[0], carriers)

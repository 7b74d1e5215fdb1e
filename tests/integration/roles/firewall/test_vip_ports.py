# SPDX-License-Identifier: GPL-3.0-or-later
"""The clients that reach a VIP's ports, with the rules of iptables, nftables and ufw."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from itertools import product
from typing import Any

import pytest
from cloudvip.base.netcopy.fates import Connection

from lab.fabric import ns
from tests.integration.roles.firewall.copies import in_copy
from tests.integration.roles.firewall.hosts import ADDRESSES, HTTP, NODE, PEER, SSH, STRANGER, VIP, Host

pytestmark = [pytest.mark.root]
SAMBA, DNS = 445, 53
PORTS = [
    {"address": address, "protocol": protocol, "ports": ports, "source": source}
    for address, stranger, everyone in zip(ADDRESSES[VIP], ADDRESSES[STRANGER], ("0.0.0.0/0", "::/0"), strict=True)
    for protocol, ports, source in (
        ("tcp", "440-445", everyone),
        ("udp", "53", f"{stranger}/{128 if ':' in stranger else 32}"),
    )
]
OPEN = {(STRANGER, VIP, "tcp", SAMBA), (PEER, VIP, "tcp", SAMBA), (STRANGER, VIP, "udp", DNS)}
Way = tuple[str, str, str, int]


@contextmanager
def servers(host: Host) -> Iterator[socket.socket]:
    """Listen at all addresses of the node, and yield the UDP socket."""
    receiver = ns.socket_in(f"{host.name}-node", socket.AF_INET6, socket.SOCK_DGRAM)
    with receiver, host.serve(NODE, SAMBA), host.serve(NODE, HTTP):
        receiver.bind(("::", DNS))
        receiver.setblocking(False)
        yield receiver


def reached(host: Host, versions: tuple[int, ...] = (4, 6)) -> set[Way]:
    """Return the open paths as (client, address, protocol, port).

    Asserts that the IP versions agree, and that the agent's copy of the network gives the same.
    """
    ways = list(product((STRANGER, PEER), (VIP, NODE), ("tcp", "udp"), (SAMBA, HTTP, DNS)))
    ways = [way for way in ways if (way[2] == "udp") == (way[3] == DNS)]
    found = []
    for version in versions:
        with servers(host) as receiver, ExitStack() as stack:
            clients = {way: stack.enter_context(_client(host, way, version)) for way in ways}
            # When this connection is established, the earlier packets have been answered too.
            assert host.connects(PEER, NODE, SSH, version)
            found.append({way for way, client in clients.items() if way[2] == "tcp" and _is_connected(client)})
            with suppress(BlockingIOError):
                while True:
                    who, where = receiver.recv(99).decode().split()
                    found[-1].add((who, where, "udp", DNS))
        assert found[-1] == _predicted(host, ways, version)
    assert found[0] == found[-1]
    return found[0]


def _client(host: Host, way: Way, version: int) -> socket.socket:
    who, where, protocol, port = way
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    client = ns.socket_in(f"{host.name}-near", socket.AF_INET6 if version == 6 else socket.AF_INET, kind)
    client.bind((ADDRESSES[who][version == 6], 0))
    client.setblocking(False)
    client.connect_ex((ADDRESSES[where][version == 6], port))
    if protocol == "udp":
        client.send(f"{who} {where}".encode())
    return client


def _is_connected(client: socket.socket) -> bool:
    with suppress(OSError):
        return bool(client.getpeername())
    return False


def _predicted(host: Host, ways: list[Way], version: int) -> set[Way]:
    tried = {Connection(*(ADDRESSES[name][version == 6] for name in way[:2]), *way[2:]): way for way in ways}
    fates = in_copy(host, lambda trial: trial.fates(list(tried)))
    return {way for connection, way in tried.items() if fates[connection].request.arrival}


def test_a_port_is_open_only_at_its_vip_and_for_its_clients_until_it_is_deleted(host: Host) -> None:
    before = host.rules(), host.files()
    host.filter()
    without = host.rules(), host.files()
    assert reached(host) == set()

    assert host.filter(ports=PORTS, check=True)["changed"]
    assert (host.rules(), host.files()) == without
    host.filter(ports=PORTS)
    assert reached(host) == OPEN
    assert not host.filter(ports=PORTS)["changed"]
    host.boot()
    assert reached(host) == OPEN
    assert not host.filter(ports=PORTS)["changed"]

    host.filter()
    assert (reached(host), (host.rules(), host.files())) == (set(), without)

    host.filter(ports=PORTS)
    host.filter(state="absent")
    assert (host.rules(), host.files()) == before


def test_a_blocked_client_stays_blocked_and_a_closed_port_is_opened_again(host: Host) -> None:
    stranger = ADDRESSES[STRANGER][0]
    block, close = {
        "iptables": (
            f"iptables -I INPUT 2 -s {stranger} -j DROP",
            "iptables $(iptables -S | grep 440:445 | sed s/^-A/-D/)",
        ),
        "ufw": (f"iptables -A ufw-user-input -s {stranger} -j DROP", "iptables -F ufw-after-input"),
        "nftables": (
            f"nft add rule inet filter input ip saddr {stranger} drop",
            "nft delete rule ip extra guard handle $(nft -a list table ip extra | sed -n '/440-445/s/.* //p')",
        ),
    }[host.provider]
    host.run("sh", "-c", block)

    host.filter(ports=PORTS)
    assert reached(host, (4,)) == {(PEER, VIP, "tcp", SAMBA)}

    host.run("sh", "-c", close)
    assert reached(host, (4,)) == set()
    assert host.filter(ports=PORTS)["changed"]
    assert reached(host, (4,)) == {(PEER, VIP, "tcp", SAMBA)}


@pytest.mark.parametrize("wrong", [{"source": "::/0"}, {"ports": "80 accept"}, {"address": "192.0.2.0/24"}])
@pytest.mark.parametrize("host", ["nftables"], indirect=True)
def test_an_invalid_port_entry_is_refused_without_a_change(host: Host, wrong: dict[str, Any]) -> None:
    before = host.rules()

    assert host.filter(ports=[{**PORTS[0], **wrong}])["failed"]

    assert host.rules() == before


@pytest.mark.slow
@pytest.mark.ansible
@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_a_port_removed_from_a_vip_stays_open_until_the_roles_entry_point_close_runs(host: Host) -> None:
    def model(ports: list[dict[str, str]]) -> dict[str, Any]:
        vips = [{"address": port["address"], "ports": [port]} for port in ports]
        return {"router": False, "groups": [{"vips": vips}]}

    host.play("main", model=model(PORTS[::2]))

    host.play("main", model=model(PORTS[1::2]), firewall_keep_open=True)
    assert reached(host) == OPEN
    host.play("close", model=model(PORTS[1::2]), firewall_keep_open=True)
    assert reached(host) == {(STRANGER, VIP, "udp", DNS)}

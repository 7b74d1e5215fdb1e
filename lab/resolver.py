# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's name server. It resolves the nodes and clients, and forwards other names to the host's resolvers."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from lab import paths, topology
from lab.cloud import dns
from lab.cloud.faults import Faults
from lab.fabric import ns
from lab.site import Service

_PORT = 53
# dnsmasq listens on loopback in the emulated network's namespace. Nodes only reach it through the DNS proxy
# lab.cloud.dns, which injects faults.
_DNSMASQ_ADDRESS = "127.0.0.1"


async def serve(
    shape: topology.Topology,
    faults: Faults,
    identify: Callable[[str], str | None],
    at: Sequence[str],
    domains: Mapping[str, str],
) -> list[Service]:
    """Serve DNS on the emulated network's addresses `at`. `domains` maps a domain to the address of all names in it."""
    dnsmasq = await asyncio.create_subprocess_exec(
        "ip", "netns", "exec", paths.VCN_NETNS, "dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null",
        "--no-resolv", "--no-hosts", "--bind-interfaces", "--user=root", "--pid-file=", "--log-facility=-",
        f"--listen-address={_DNSMASQ_ADDRESS}",
        *(f"--address=/{domain}/{address}" for domain, address in domains.items()),
        *(f"--host-record={i.name},{i.vnics[0].address}" for i in shape.instances),
        *(f"--server={s}" for s in _name_servers()),
    )  # fmt: skip
    stubs = [asyncio.create_task(dns.serve(_listener(address), faults, identify, _ask)) for address in at]

    def end() -> None:
        if dnsmasq.returncode is None:
            dnsmasq.terminate()

    return [Service("dnsmasq", dnsmasq.wait(), end), *(Service("DNS", stub, stub.cancel) for stub in stubs)]


def _udp_socket() -> socket.socket:
    udp = ns.socket_in(paths.VCN_NETNS, socket.AF_INET, socket.SOCK_DGRAM)
    udp.setblocking(False)
    return udp


def _listener(address: str) -> socket.socket:
    listener = _udp_socket()
    listener.bind((address, _PORT))
    return listener


def _ask() -> socket.socket:
    asker = _udp_socket()
    asker.connect((_DNSMASQ_ADDRESS, _PORT))
    return asker


def _name_servers() -> list[str]:
    """Return the host's name servers. A loopback stub is unreachable from a namespace, so use its upstream servers."""
    for file in (Path("/etc/resolv.conf"), Path("/run/systemd/resolve/resolv.conf")):
        if file.exists():
            lines = (line.split() for line in file.read_text(encoding="utf-8").splitlines())
            servers = [f[1] for f in lines if len(f) > 1 and f[0] == "nameserver" and ":" not in f[1]]
            if servers and not all(s.startswith("127.") for s in servers):
                return servers
    return []

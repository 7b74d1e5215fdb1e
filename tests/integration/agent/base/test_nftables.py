# SPDX-License-Identifier: GPL-3.0-or-later
"""Where SELinux denies netfilter's socket to the agent, the command `nft` gives the same answers as the library."""

import contextlib
import errno
import json
import socket

import pytest
from cloudvip.base import nftables
from cloudvip.base.process import ProcessError

from lab.fabric import ns
from tests.integration.roles.firewall.hosts import ADDRESSES, PEER, Host

pytestmark = pytest.mark.root
TABLE = "table ip t {\nset s { type ipv4_addr; elements = { 192.0.2.1 }; }\nchain c {\nip saddr @s drop\n}\n}"


def answers():
    with contextlib.closing(nftables.Nftables()) as connection:
        with pytest.raises(ProcessError):
            connection.run("list table ip t", nftables.TERSE)
        connection.run(TABLE, 0)
        listed = json.loads(connection.run("list table ip t", nftables.JSON | nftables.TERSE))
        text = connection.run("list ruleset", nftables.TERSE)
        connection.run("delete table ip t", 0)
    return text, [(kind, body | {"handle": 0}) for entry in listed["nftables"] for kind, body in entry.items()]


def test_the_fallback_to_the_nft_command_gives_the_same_results_as_the_library(tmp_path, monkeypatch):
    def deny(*_):
        raise PermissionError(errno.EACCES, "Permission denied")

    with Host(tmp_path, "none").make() as host, ns.enter(f"{host.name}-node"), monkeypatch.context() as patch:
        expected = answers()
        patch.setattr(socket, "socket", deny)
        # The library would end the process here.
        patch.setattr("ctypes.CDLL", lambda _: None)

        assert answers() == expected


def test_the_packets_that_a_chain_has_counted_are_read_without_those_of_other_chains(tmp_path):
    chain = "chain {} {{ type filter hook output priority 0; udp dport 9 counter; udp dport {{ 9, 10 }} counter; }}"
    with Host(tmp_path, "none").make() as host, ns.enter(f"{host.name}-node"):
        host.run("nft", "-f", "-", stdin=f"table inet t {{\n{chain.format('one')}\n{chain.format('other')}\n}}")
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
            for port in (9, 10):
                sender.sendto(b".", (ADDRESSES[PEER][0], port))

        assert [nftables.counted_packets("t", name) for name in ("one", "missing")] == [3, 0]

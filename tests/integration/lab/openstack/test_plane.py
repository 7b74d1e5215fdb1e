# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults and the capacity of the lab's Keystone and Neutron."""

from __future__ import annotations

import contextlib
import socket
from urllib.parse import urlsplit

from lab.openstack.plane import Plane


def test_a_new_security_group_allows_all_egress_by_default(control_plane: Plane) -> None:
    group = control_plane.connect("member").network.create_security_group(name="new")
    assert {(r["direction"], r["ethertype"]) for r in group.security_group_rules} == {
        ("egress", "IPv4"),
        ("egress", "IPv6"),
    }


def test_keystone_answers_while_150_idle_connections_are_open(control_plane: Plane) -> None:
    keystone = urlsplit(control_plane.connect("member").config.get_auth_args()["auth_url"])
    with contextlib.ExitStack() as connections:
        for _ in range(150):
            connections.enter_context(socket.create_connection((keystone.hostname, keystone.port)))
        asking = connections.enter_context(socket.create_connection((keystone.hostname, keystone.port), timeout=10))
        asking.sendall(b"GET / HTTP/1.0\r\n\r\n")

        assert asking.recv(4) == b"HTTP"

# SPDX-License-Identifier: GPL-3.0-or-later
"""After the role's removal, the ports that it opened are closed. The node's own rules still allow SSH."""

from __future__ import annotations

from collections.abc import Callable

PORTS = ["udp 5405", "udp 5412", "tcp 2224"]


def test_the_engine_s_ports_are_closed_to_a_peer(from_peer: Callable[..., set[str]]) -> None:
    assert from_peer(*PORTS) == set()


def test_vrrp_from_a_peer_is_blocked(one_way: Callable[..., set[str]]) -> None:
    assert one_way("vrrp") == set()


def test_a_host_outside_the_cluster_is_blocked(from_stranger: Callable[..., set[str]]) -> None:
    assert from_stranger(*PORTS, "vrrp") == set()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall opens only the engine's ports, and only to the peers."""

from __future__ import annotations

import os
from collections.abc import Callable

ENGINE = os.environ.get("CLOUDVIP_ENGINE", "pacemaker")
NEEDED = {"pacemaker": {"udp 5405", "udp 5412"}, "keepalived": {"vrrp"}}[ENGINE]
# TCP 2224 is the port of pcsd, which the cluster does not need.
PORTS = ["udp 5404", "udp 5405", "udp 5412", "udp 5413", "tcp 2224"]


def test_a_peer_reaches_only_the_engine_s_ports(from_peer: Callable[..., set[str]]) -> None:
    assert from_peer(*PORTS) == NEEDED & {*PORTS}


def test_vrrp_from_a_peer_is_accepted_only_with_keepalived(one_way: Callable[..., set[str]]) -> None:
    assert one_way("vrrp") == NEEDED & {"vrrp"}


def test_a_host_outside_the_cluster_is_blocked(from_stranger: Callable[..., set[str]]) -> None:
    assert from_stranger(*PORTS, "vrrp") == set()

# SPDX-License-Identifier: GPL-3.0-or-later
"""A router has its routes and its nftables table, and syncs connections with the holder, also after a reboot."""

import json
import time


def test_the_router_has_the_route_and_the_snat_rule(host):
    assert "via 10.10.1.100" in host.check_output("ip route get 172.16.1.1")
    assert "snat ip to 10.10.1.50" in host.check_output("nft list table inet cloudvip")


def test_the_router_syncs_the_connections_of_the_holder(host):
    deadline = time.monotonic() + 60
    while (shared := json.loads(host.check_output("cloudvip status --json"))["connections"])["problem"]:
        assert time.monotonic() < deadline, shared

    assert shared["holder"] in ("n1", "n2")


def test_the_packaged_conntrackd_service_is_stopped_and_disabled(host):
    assert not host.service("conntrackd").is_enabled
    assert not host.service("conntrackd").is_running


def test_vrrp_adverts_are_not_translated_by_snat(host, vips):
    adverts = [
        line for line in host.file("/proc/net/nf_conntrack").content_string.splitlines() if line.split()[3] == "112"
    ]

    assert adverts
    assert [line for line in adverts if any(f"={vip} " in line for vip in vips)] == []

# SPDX-License-Identifier: GPL-3.0-or-later
"""The nftables table for a router's replies, where it cannot be loaded in full. Integration tests send real packets."""

import pytest
from cloudvip.base import nftables, process, replies
from cloudvip.base.findings import Level
from cloudvip.base.interfaces import InterfaceConfigurator, KernelLink, reply_table_differences

from tests.unit.agent.base.test_interfaces import BARE, CONFIGURED, POD2, FakeKernel, configure, own
from tests.unit.agent.fakes import FakeClock

ROUTER = POD2._replace(via_main_table=("10.0.0.0/8",), known_networks=("10.0.2.0/28",))
INTERFACE = replies.ReplyInterface("ens7", ROUTER.vips, ROUTER.via_main_table, ROUTER.known_networks)


@pytest.mark.usefixtures("root")
def test_a_router_without_nftables_gets_a_warning_and_no_failure(bench, monkeypatch):
    def missing():
        raise OSError("libnftables.so.1: cannot open shared object file")

    monkeypatch.setattr(nftables, "Nftables", missing)
    monkeypatch.setattr(InterfaceConfigurator, "read", lambda *_: CONFIGURED)
    monkeypatch.setattr("cloudvip.base.interfaces.plan", lambda *_: [])
    monkeypatch.setattr(bench.mover.log, "warning", (logged := []).append)
    configure(bench, ROUTER)

    assert bench.cloudvip("interfaces", "apply") == (0, "", "")
    assert ["nftables is not installed" in line for line in logged] == [True]
    assert [finding.level for finding in own(bench)] == [Level.WARNING, Level.OK]


def test_a_node_that_is_not_a_router_never_calls_nftables(monkeypatch):
    monkeypatch.setattr(replies, "_nft", pytest.fail)
    interfaces = InterfaceConfigurator(FakeClock(), FakeKernel(BARE))

    interfaces.apply([POD2], 0)

    assert reply_table_differences([POD2], interfaces.read([POD2])) == []


def test_nftables_rules_for_replies_loaded_early_at_boot_stay_valid_when_the_default_route_appears(monkeypatch):
    links = (KernelLink("lo", "", 65536, True, frozenset()), KernelLink("ens3", "", 9000, False, frozenset()))
    booting = CONFIGURED._replace(links=(*links, *CONFIGURED.links), default_interface="")
    monkeypatch.setattr(replies, "is_loaded", (asked := []).append)

    for state in (booting, booting._replace(default_interface="ens3"), booting._replace(default_interface="ens9")):
        reply_table_differences([ROUTER], state)

    assert asked[0] == asked[1] != asked[2]


def test_a_kernel_without_the_nftables_dup_statement_still_gets_the_other_reply_rules(monkeypatch):
    loaded = []

    def nft(commands):
        if "dup to" in commands:
            raise process.ProcessError("No such file or directory")
        loaded.append(commands)
        return loaded[0]

    monkeypatch.setattr(replies, "_nft", nft)
    chains = replies.chains_of([INTERFACE], "ens3")

    replies.load(chains)

    assert replies.is_loaded(chains)


def test_only_existing_connections_to_the_vips_are_added_to_the_nftables_set_for_reply_routing(monkeypatch):
    listed = b"""
ESTAB      0 0          10.0.2.9:443            172.16.0.10:40000
CLOSE-WAIT 1 0 [::ffff:10.0.2.9]:80    [::ffff:172.16.0.11]:40001
ESTAB      0 0     10.0.2.9%ens7:22             172.16.0.12:40002
ESTAB      0 0         110.0.2.9:22                10.0.2.9:40003
ESTAB      0 0     [2001:db8::9]:22           [2001:db8::7]:40004
"""
    commands = []
    monkeypatch.setattr(process, "run", lambda _argv: listed)
    monkeypatch.setattr(replies, "_nft", commands.append)

    replies.adopt_connections(["10.0.2.9"])

    elements = ", ".join(f"10.0.2.9 . 172.16.0.1{n} . 4000{n}" for n in range(3))
    assert commands == [f"add element ip cloudvip_replies adopted {{ {elements} }}"]

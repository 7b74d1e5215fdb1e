# SPDX-License-Identifier: GPL-3.0-or-later
"""The nftables rules that isolate a router's customers from each other."""

from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface
from cloudvip.core.router.rules import chains_of
from cloudvip.core.router.settings import RoutedSubnet, Routing

TRANSIT, POD1, POD2 = VIPS = tuple(
    Vip(name, f"10.0.{number}.4", 28, name, f"02:00:00:00:00:0{number}", {})
    for number, name in enumerate(("transit", "pod1", "pod2"))
)


def forward_rules(*isolated, interfaces=()):
    routing = Routing(tuple(RoutedSubnet(vip, False, vip in isolated, ()) for vip in VIPS), vips=VIPS)
    return chains_of(routing, interfaces, routing.isolated, is_waiting=False).get("forward", [])


def test_packets_between_isolated_interfaces_are_dropped_and_the_transit_interface_stays_open():
    assert forward_rules(POD1, POD2) == ['iifname { "pod1", "pod2" } oifname { "pod1", "pod2" } counter drop']


def test_a_renamed_interface_stays_isolated():
    renamed = Interface("eth7", POD1.mac, True, False, {})

    assert forward_rules(POD1, interfaces=[renamed]) == ['iifname { "eth7" } oifname { "eth7" } counter drop']


def test_without_isolation_no_packet_is_dropped():
    assert forward_rules() == []

# SPDX-License-Identifier: GPL-3.0-or-later
"""Interfaces that share a MAC address, as a VLAN and its parent do, or change it, as bonds and bridges do."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from cloudvip.base.interfaces import KernelLink, KernelState, VipInterface, parse, plan
from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface, find
from cloudvip.core import config_file
from cloudvip.engines.keepalived.config import name_interfaces

from tests.integration.agent.clouds.test_l2 import RUNNING
from tests.integration.agent.network import IN_VLAN, VIP, VIP6, Network, network
from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import until

MAC = "02:00:00:00:00:01"
INSIDE = {"name": "web", "address": VIP, "prefix": 24, "interface": "eth0", "mac": MAC}
DMZ = {"name": "dmz", "address": IN_VLAN, "prefix": 24, "interface": "vlan3", "mac": MAC}


@pytest.fixture
def net(tmp_path: Path) -> Iterator[Network]:
    with network(tmp_path) as machines:
        machines.add_vlan()
        yield machines
        machines.silence()


def settings(cloud: str, *vips: dict[str, object]) -> dict[str, object]:
    return {"version": 1, "cloud": cloud, "groups": {"main": {"revision": "r1", "vips": list(vips)}}}


def interface(name: str, address: str = "", prefix: int = 24, *, member: bool = False) -> Interface:
    return Interface(name, MAC, True, member, {address: (prefix,)} if address else {})


def test_clients_in_each_network_learn_of_a_takeover_after_a_power_cut(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    for address in (VIP, VIP6, IN_VLAN):
        net.talk(address)
    for name in ("eth0", "vlan3"):
        net.run("n1", "ip", "link", "set", name, "down")

    assert net.agent("n2", "start") == RUNNING

    until(lambda: [net.neighbour(address) for address in (VIP, VIP6, IN_VLAN)] == ["n2"] * 3, seconds=3)


@pytest.mark.parametrize("claim", ["of this version", "of an earlier one"])
def test_the_vip_of_a_deleted_vlan_is_pending_and_goes_on_no_other_link(net: Network, claim: str) -> None:
    assert net.agent("n1", "start") == RUNNING
    if claim == "of an earlier one":
        file = net.directory / "n1/run/claimed-main.json"
        data = json.loads(file.read_text())
        file.write_text(json.dumps({**data, "vips": [{key: vip[key] for key in DMZ} for vip in data["vips"]]}))
    assert net.agent("n1", "monitor") == RUNNING

    net.run("n1", "ip", "link", "delete", "vlan3")

    assert net.agent("n1", "monitor") == RUNNING
    assert net.run("n1", "ip", "-brief", "address", "show", "to", IN_VLAN).stdout.split()[::3] == ["lo"]
    assert f"{IN_VLAN} is pending: the interface vlan3 has gone" in net.log("n1")
    assert net.agent("n1", "stop") == RUNNING
    assert not net.has("n1", IN_VLAN)


def test_a_holder_whose_mac_address_changes_keeps_its_vips_and_is_still_known_to_the_others(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    net.silence()
    net.mistake("n1")

    net.run("n1", "ip", "link", "set", "eth0", "address", "02:00:00:00:00:99")

    assert net.agent("n1", "monitor") == RUNNING
    assert "02:00:00:00:00:99" in net.run("n3", "ip", "neighbour", "show", VIP).stdout
    assert net.audit("n1") == RUNNING
    vips = json.loads(net.cloudvip("n2", "status", "--json").stdout)["groups"]["main"]["vips"]
    assert {(vip["cloud_node"], vip["rival"]) for vip in vips} == {("n1", None)}


def test_a_standby_whose_mac_address_has_changed_takes_over_and_announces_the_new_one(net: Network) -> None:
    net.mistake("n1")
    net.run("n2", "ip", "link", "set", "eth0", "address", "02:00:00:00:00:99")

    assert net.agent("n2", "start") == RUNNING

    until(lambda: "02:00:00:00:00:99" in net.run("n3", "ip", "neighbour", "show", VIP).stdout)


@pytest.mark.parametrize(
    ("interfaces", "expected"),
    [
        ([interface("vlan3", member=True), interface("br3", "10.0.3.1")._replace(mac="other")], "br3"),
        ([interface("vlan3", "10.0.0.1"), interface("eth0", "10.0.3.1")], "eth0"),
        ([interface("dummy0", "10.0.3.1", 32), interface("vlan3", "10.0.3.1")], "vlan3"),
        ([interface("vlan3", IN_VLAN, 32)._replace(mac="other")], "vlan3"),
        ([interface("vlan3", "10.0.3.7")], "vlan3"),
        ([interface("vlan3", "10.0.0.1")._replace(mac="other")], None),
        ([interface("eth0", "10.0.3.7")], None),
    ],
)
def test_a_vips_interface_is_found_by_the_nodes_own_address_and_otherwise_by_name(
    interfaces: list[Interface], expected: str
) -> None:
    (vip,) = config_file.parse(settings("none", {**DMZ, "primary": "10.0.3.1"}), "config").groups["main"].vips

    found = find(interfaces, Vip.from_json(vip.to_json()))

    assert (found and found.name) == expected


def test_neither_an_upgrade_nor_a_new_mac_address_requires_a_new_claim() -> None:
    old = Vip.from_json(DMZ)
    new = old._replace(primary="10.0.3.1", mac="02:00:00:00:00:99")

    assert new.is_same(old)
    assert new.is_same(new._replace(interface="renamed"))
    assert not new.is_same(new._replace(interface="eth0", primary="10.0.0.1"))


def test_a_vips_routing_table_gets_the_further_subnets_and_routes_of_its_interface() -> None:
    own = [{"local": "10.0.3.1", "prefixlen": 24}]
    links = [{"ifname": "bond0", "address": "02:00:00:00:00:99", "mtu": 1500, "flags": ["UP"], "addr_info": own}]
    routes = [
        {"dst": "10.0.9.0/24", "dev": "bond0", "protocol": "kernel", "prefsrc": "10.0.9.1"},
        {"dst": "172.16.0.0/12", "gateway": "10.0.3.253", "dev": "bond0"},
        {"dst": "192.0.2.0/24", "gateway": "10.0.3.252", "dev": "bond0", "protocol": "bgp"},
        {"dst": "172.17.0.0/16", "dev": "docker0", "protocol": "kernel"},
    ]
    wanted = VipInterface(MAC, "10.0.3.1", 24, "10.0.3.254", 7000, (IN_VLAN,), None, copies_routes=True)

    lines = plan([wanted], parse(links, routes, []))

    assert [line.split(" table ")[0] for line in lines if line.startswith("route")] == [
        "route replace 10.0.3.0/24 dev bond0",
        "route replace default via 10.0.3.254 dev bond0",
        "route replace 10.0.9.0/24 dev bond0",
        "route replace 172.16.0.0/12 via 10.0.3.253 dev bond0",
    ]


def test_doctor_reports_a_vlan_without_carrier_although_its_parent_has_the_same_mac(net: Network) -> None:
    net.run("n1", "ip", "link", "set", "vlan3", "down")

    assert "vlan3: no carrier" in net.cloudvip("n1", "doctor").stdout


@pytest.mark.parametrize(
    ("interfaces", "expected"),
    [
        ([interface("eth0", "10.0.0.1"), interface("vlan3", "10.0.3.1")], "vlan3"),
        ([interface("eth0", "10.0.0.1"), interface("vlan3")], "vlan3"),
        ([interface("eth0", "10.0.0.1"), interface("renamed", "10.0.3.1")], "renamed"),
        ([interface("eth0", "10.0.3.2"), interface("vlan3", "10.0.3.1")], "vlan3"),
        ([interface("vlan3", member=True), interface("br3", "10.0.3.1")], "br3"),
        ([interface("eth0", "10.0.0.1")], None),
        ([interface("eth0", "10.0.0.1", 8)], None),
        ([interface("eth0")], None),
        ([interface("eth0", IN_VLAN, 32)], None),
    ],
)
def test_in_a_plain_network_a_vips_interface_must_match_by_subnet_or_name_besides_the_mac(
    interfaces: list[Interface], expected: str
) -> None:
    (vip,) = config_file.parse(settings("none", DMZ), "config").groups["main"].vips

    found = find(interfaces, vip)

    assert (found and found.name) == expected


@pytest.mark.parametrize("cloud", ["oci", "openstack"])
def test_in_a_cloud_the_mac_address_alone_identifies_a_vips_interface(cloud: str) -> None:
    (vip,) = config_file.parse(settings(cloud, DMZ), "config").groups["main"].vips

    claimed = Vip.from_json(vip.to_json())

    assert find([interface("renamed")], vip) == find([interface("renamed")], claimed) == interface("renamed")


def test_keepalived_tracks_a_vlan_and_not_its_parent_with_the_same_mac(
    bench: Bench, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    bench.config_file.write_text(json.dumps(settings("none", DMZ, INSIDE)))
    found = [interface("eth0", "10.0.0.1"), interface("vlan3", "10.0.3.1")]
    monkeypatch.setattr(bench.mover.netdev, "read", lambda: found)
    conf, target = tmp_path / "keepalived.conf", tmp_path / "interfaces.conf"
    conf.write_text(f"$mac_{MAC.replace(':', '')}=vlan3\n")

    name_interfaces(bench.mover, str(conf), str(target))

    assert "eth0" not in target.read_text()


def test_the_answers_of_a_vip_in_a_vlan_are_not_routed_through_its_parent() -> None:
    parent, vlan = (
        KernelLink("eth0", MAC, 1500, True, frozenset()),
        KernelLink("vlan3", MAC, 1500, True, frozenset({("10.0.3.1", 24)})),
    )
    wanted = VipInterface(MAC, "10.0.3.1", 24, "10.0.3.254", 7000, (IN_VLAN,), None)

    lines = plan([wanted], KernelState((parent, vlan), frozenset(), frozenset()))

    assert "route replace default via 10.0.3.254 dev vlan3 table 7000 protocol kernel" in lines
    assert not [line for line in lines if line.startswith("route") and "eth0" in line]


def test_a_holder_with_two_interfaces_in_the_subnet_is_not_mistaken_for_two_holders(net: Network) -> None:
    """By default, Linux answers ARP for all of its addresses on every interface."""
    net.plug("n1", "eth1", "10.0.0.101/24")
    assert net.agent("n1", "start") == RUNNING

    for node in ("n1", "n2"):
        vips = json.loads(net.cloudvip(node, "status", "--json").stdout)["groups"]["main"]["vips"]
        assert {(vip["cloud_node"], vip["rival"]) for vip in vips} == {("n1", None)}

# SPDX-License-Identifier: GPL-3.0-or-later
"""A node whose own address is missing or has changed: what it claims, releases, fences and reports."""

import json

import pytest
from cloudvip.base.model import Claim, Outcome
from cloudvip.base.netdev import Netdev
from cloudvip.core.address import LostAddress, lost_address
from cloudvip.engines.engine import EngineStatus, Obstacle
from cloudvip.engines.keepalived.address import AddressGuard
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.clouds.test_fence_devices import rack
from tests.unit.agent.fakes import MACS, POD1, TRANSIT, FakeIp

pytestmark = pytest.mark.usefixtures("root")
__all__ = ["rack"]
OLD, NEW = "172.20.136.131", "172.20.136.137"
FAULT, NEUTRAL = -254, 0


def site(node, address=OLD, subnet="172.20.136.128/28", interface="ens3", mac=MACS["ens3"]):
    vnic = {"private_ip": address, "subnet_cidr": subnet, "interface": interface, "mac": mac}
    return {"addresses": {node: address}, "members": {node: {"vnics": [{**vnic, "other_addresses": ["10.9.0.1/24"]}]}}}


@pytest.fixture
def bench(bench):
    bench.amend(node="vr1", site=site("vr1"), vrrp={"main": 7})
    return bench


@pytest.fixture
def plain(bench):
    """Put the node on a plain network, and return its fake driver."""
    bench.amend(groups={"main": {"revision": "r1", "vips": [{**TRANSIT, "primary": OLD}]}})
    return bench.share()


def readdress(ip, *addresses):
    ip.addresses["ens3"].pop(OLD, None)
    ip.addresses["ens3"].update(dict.fromkeys(addresses, 28))


@pytest.mark.parametrize(
    ("addresses", "found"),
    [
        ({OLD: 28, NEW: 28}, None),
        ({NEW: 28}, LostAddress(OLD, NEW, "ens3")),
        ({}, LostAddress(OLD, "", "ens3")),
        pytest.param(
            {TRANSIT["address"]: 28, "198.51.100.7": 32, "169.254.3.4": 16, "10.9.0.1": 24, "fe80::1": 16},
            LostAddress(OLD, "", "ens3"),
            id="none of these is a new address",
        ),
    ],
)
def test_a_changed_node_address_is_distinguished_from_a_missing_one(bench, addresses, found):
    bench.ip.addresses["ens3"] = addresses

    assert lost_address(bench.mover.config(), bench.mover.netdev.read()) == found


def test_doctor_on_a_cloned_machine_does_not_advise_taking_the_original_node_s_address(bench):
    bench.amend(site=site("vr1", mac="02:00:17:00:00:99"))
    readdress(bench.ip, NEW)

    (reason,) = doctor(bench.mover)

    assert f"this machine at {NEW} may be a clone of the node at {OLD}" in reason.text
    assert ("'Clone a node'" in reason.remedy, OLD in reason.remedy) == (True, False)


def test_a_changed_node_address_is_ignored_if_external_software_elects_the_active_node(bench):
    bench.amend(elector="")
    readdress(bench.ip, NEW)

    assert lost_address(bench.mover.config(), bench.mover.netdev.read()) is None


@pytest.mark.usefixtures("plain")
def test_doctor_names_the_old_and_new_address_and_does_not_suggest_starting_the_engine(bench, monkeypatch):
    stopped = EngineStatus("keepalived", (Obstacle("keepalived.service does not run", "systemctl start keepalived"),))
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: stopped)
    readdress(bench.ip, NEW)

    (reason,) = NodeVerdict(doctor(bench.mover)).reasons()

    assert (reason["kind"], reason["temporary"]) == ("address", False)
    assert f"from {OLD} to {NEW}" in reason["text"]
    assert "Change the address of a node" in reason["remedy"]


@pytest.mark.parametrize("new", [(), (NEW,)])
def test_in_a_cloud_a_standby_that_lost_its_own_ip_address_claims_no_vip_until_the_address_is_back(bench, new):
    readdress(bench.ip, *new)

    refused = bench.mover.claim("main", 10)

    assert (refused.outcome, OLD in refused.reason, bench.has(POD1["address"])) == (Outcome.FAILED, True, False)
    readdress(bench.ip, OLD)
    # Pacemaker retries before corosync has found the holder again.
    bench.clock.sleep(7)
    assert bench.mover.claim("main", 10).outcome is Outcome.FAILED
    bench.clock.sleep(30)
    assert bench.mover.claim("main", 10).outcome is Outcome.SUCCESS


def test_on_a_plain_network_a_standby_whose_own_ip_has_just_returned_claims_only_vips_that_nobody_serves(bench, plain):
    plain.elsewhere.add(TRANSIT["address"])
    readdress(bench.ip, NEW)
    bench.mover.claim("main", 10)
    readdress(bench.ip, OLD)
    assert bench.mover.claim("main", 10).outcome is Outcome.FAILED

    plain.elsewhere.clear()

    assert bench.mover.claim("main", 10).outcome is Outcome.SUCCESS


@pytest.fixture
def heartbeat_link(bench):
    """Let the node talk by ens5, which has no VIP and has lost its carrier."""
    bench.ip.addresses["ens5"] = {"172.16.0.1": 24}
    bench.ip.no_carrier.add("ens5")
    bench.amend(heartbeat_link=True, site=site("vr1", "172.16.0.1", "172.16.0.0/24", "ens5", MACS["ens5"]))


@pytest.mark.usefixtures("heartbeat_link")
def test_a_standby_whose_heartbeat_link_is_down_says_so_and_claims_only_vips_that_nobody_serves(bench, plain):
    plain.elsewhere.add(TRANSIT["address"])
    assert bench.mover.claim("main", 10).outcome is Outcome.FAILED
    assert [each.text for each in doctor(bench.mover) if "172.16.0.1 is down" in each.text and each.remedy]

    plain.elsewhere.clear()

    assert bench.mover.claim("main", 10).outcome is Outcome.SUCCESS


@pytest.mark.parametrize(("is_dedicated", "weight"), [(True, NEUTRAL), (False, FAULT)])
def test_a_bridge_without_an_uplink_puts_vrrp_into_fault_state_unless_it_is_a_heartbeat_link(
    bench, monkeypatch, is_dedicated, weight
):
    bench.amend(heartbeat_link=is_dedicated)
    cut_off = [each._replace(uplink_lost=True) for each in bench.mover.netdev.read()]
    monkeypatch.setattr(bench.mover.netdev, "read", lambda: cut_off)

    assert weights(bench, AddressGuard(bench.mover), 1) == [weight]


def weights(bench, guard, rounds):
    found = []
    for _ in range(rounds):
        guard.step()
        found.append(int((bench.run / "address-main.json").read_text()))
    return found


@pytest.mark.parametrize("new", [(), (NEW,)])
def test_a_vrrp_backup_that_lost_its_own_ip_address_is_in_fault_state_until_the_address_is_back(bench, new):
    guard = AddressGuard(bench.mover)
    readdress(bench.ip, *new)
    assert weights(bench, guard, 5) == [FAULT] * 5

    readdress(bench.ip, OLD)

    assert weights(bench, guard, 1) == [NEUTRAL]


def test_on_a_plain_network_a_backup_without_its_own_ip_leaves_fault_state_only_while_nobody_serves_the_vips(
    bench, plain
):
    guard = AddressGuard(bench.mover)
    readdress(bench.ip, NEW)
    assert weights(bench, guard, 4) == [FAULT, FAULT, FAULT, NEUTRAL]

    plain.elsewhere.add(TRANSIT["address"])

    assert weights(bench, guard, 5)[1:] == [FAULT] * 4


def test_a_vrrp_master_that_lost_its_own_ip_address_stays_master(bench):
    assert bench.mover.claim("main", 10).outcome is Outcome.SUCCESS
    readdress(bench.ip)

    assert weights(bench, AddressGuard(bench.mover), 1) == [NEUTRAL]
    assert bench.has(POD1["address"])


@pytest.mark.parametrize(
    ("addresses", "holds", "fences"),
    [((OLD,), False, True), ((), False, False), ((NEW,), False, False), ((), True, True), ((NEW,), True, False)],
)
def test_a_node_that_lost_its_own_ip_address_fences_only_if_it_holds_the_vips_and_has_no_new_address(
    rack, addresses, holds, fences
):
    file = rack.directory / "config.json"
    file.write_text(json.dumps({**json.loads(file.read_text()), "site": site("n1")}))
    ip = FakeIp()
    rack.mover.netdev = Netdev(ip)
    readdress(ip, *addresses)
    if holds:
        rack.mover.state.write_claim(Claim("main", "r1", True, (), {}, {}))

    code, said = rack.run("reboot")

    assert (code == 0, "off n2" in rack.calls(), OLD not in said) == (fences,) * 3


@pytest.mark.parametrize(("name", "weight"), [("ens3", FAULT), ("ens5", NEUTRAL), ("docker0", NEUTRAL)])
def test_even_a_master_is_in_fault_while_its_own_address_has_no_uplink(bench, monkeypatch, name, weight):
    assert bench.mover.claim("main", 10).outcome is Outcome.SUCCESS
    monkeypatch.setitem(MACS, "docker0", "")
    bench.ip.addresses["docker0"] = {}
    monkeypatch.setattr("cloudvip.base.netdev.without_uplink", lambda *_: {name})

    assert weights(bench, AddressGuard(bench.mover), 1) == [weight]

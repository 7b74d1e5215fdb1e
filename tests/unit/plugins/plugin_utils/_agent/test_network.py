# SPDX-License-Identifier: GPL-3.0-or-later
"""Which interfaces network managers have to ignore, and on which they have to leave the VIPs."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import network

MINE, LEAVING, THEIRS, OTHERS = (f"02:00:17:00:00:0{number}" for number in (5, 6, 7, 8))
NETPLAN = "/run/systemd/network/10-netplan-all-en.network"
FILES = {MINE: "/etc/systemd/network/30-mine.network", THEIRS: NETPLAN}
MODEL = {"groups": [], "absent": []}


@pytest.fixture
def node(monkeypatch):
    """The fact of a node that configures these interfaces now, and has configured those that it owns."""

    def fact(configured, owned):
        planned = {"interfaces": [{"mac": mac} for mac in configured]}
        monkeypatch.setattr(network, "configured_interfaces", lambda *_: planned)
        vnics = [
            {"mac": mac, "interface": f"ens{mac[-1]}", "permanent": mac != OTHERS, "owned": mine}
            | {"network_file": FILES.get(mac)}
            for mac, mine in owned.items()
        ]
        return {"network_managers": ["NetworkManager", "systemd-networkd"], "vnics": vnics}

    return fact


@pytest.mark.parametrize(("has_vips", "macs"), [(True, [MINE, LEAVING]), (False, [MINE])])
def test_an_interface_that_is_dropped_stays_unmanaged_while_it_may_have_a_vip(node, has_vips, macs):
    vnic = node([MINE], {MINE: True, LEAVING: True, THEIRS: False})

    assert network.plan(MODEL, "vr1", vnic, keep_retired=has_vips)["unmanaged"] == macs


@pytest.mark.parametrize("owned", [True, False])
def test_a_removal_that_broke_off_is_finished_by_the_next_run(node, owned):
    assert network.has_leftovers(MODEL, "vr1", node([], {LEAVING: owned})) is owned


def test_one_that_networkmanager_does_not_know_by_its_mac_address_is_named(node):
    vnic = node([MINE, OTHERS], {MINE: True, OTHERS: True, THEIRS: False})

    assert network.plan(MODEL, "vr1", vnic, keep_retired=True)["unmanaged_names"] == ["ens8"]


def test_a_node_that_configures_no_interface_leaves_network_managers_alone(node):
    planned = network.plan(MODEL, "vr1", node([], {LEAVING: False}), keep_retired=True)

    assert (planned["managers"], planned["drop_ins"]) == ([], [])


def test_vips_stay_on_the_interfaces_that_systemd_networkd_configures(node):
    planned = network.plan(MODEL, "vr1", node([MINE], {MINE: False, THEIRS: False}), keep_retired=True)

    assert planned["drop_ins"] == ["/etc/systemd/network/10-netplan-all-en.network.d/90-cloudvip.conf"]


def test_the_interface_of_a_removed_vip_is_brought_up_at_boot_until_the_engine_has_let_go():
    port = {"private_ip": "192.0.2.5", "subnet_cidr": "192.0.2.0/24", "virtual_router_ip": "192.0.2.1", "table": 7000}
    vnics = [
        {**port, "mac": mac, "vnic_id": mac, "interface": f"ens{mac[-1]}", "owned": mac == LEAVING, "addressed": False}
        for mac in (MINE, LEAVING, OTHERS)
    ]

    config = network.until_released({"groups": {}}, {**MODEL, "router": True, "cloud": "oci"}, "vr1", {"vnics": vnics})

    assert [(each["mac"], each["vips"]) for each in config["interfaces"]] == [(LEAVING, [])]

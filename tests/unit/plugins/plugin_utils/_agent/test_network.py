# SPDX-License-Identifier: GPL-3.0-or-later
"""Which interfaces network managers must ignore, and on which interfaces they must keep the VIPs."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import network

MINE, LEAVING, THEIRS, OTHERS = (f"02:00:17:00:00:0{number}" for number in (5, 6, 7, 8))
NETPLAN = "/run/systemd/network/10-netplan-all-en.network"
FILES = {MINE: "/etc/systemd/network/30-mine.network", THEIRS: NETPLAN}
MODEL = {"groups": [], "absent": []}


@pytest.fixture
def node(monkeypatch):
    """A factory of node facts. `configured` lists the MACs planned now, and `owned` marks those configured earlier."""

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
def test_network_managers_keep_ignoring_an_interface_dropped_from_the_config_while_it_may_have_a_vip(
    node, has_vips, macs
):
    vnic = node([MINE], {MINE: True, LEAVING: True, THEIRS: False})

    assert network.plan(MODEL, "vr1", vnic, keep_retired=has_vips)["unmanaged"] == macs


@pytest.mark.parametrize("owned", [True, False])
def test_an_interface_that_cloudvip_configured_but_no_longer_lists_is_detected_as_needing_cleanup(node, owned):
    assert network.has_leftovers(MODEL, "vr1", node([], {LEAVING: owned})) is owned


def test_network_managers_are_told_to_ignore_an_interface_by_name_if_it_has_no_permanent_mac(node):
    vnic = node([MINE, OTHERS], {MINE: True, OTHERS: True, THEIRS: False})

    assert network.plan(MODEL, "vr1", vnic, keep_retired=True)["unmanaged_names"] == ["ens8"]


def test_a_node_that_configures_no_interface_leaves_network_managers_alone(node):
    planned = network.plan(MODEL, "vr1", node([], {LEAVING: False}), keep_retired=True)

    assert (planned["managers"], planned["drop_ins"]) == ([], [])


def test_an_interface_that_systemd_networkd_configures_gets_a_drop_in_that_keeps_the_vips(node):
    planned = network.plan(MODEL, "vr1", node([MINE], {MINE: False, THEIRS: False}), keep_retired=True)

    assert planned["drop_ins"] == ["/etc/systemd/network/10-netplan-all-en.network.d/90-cloudvip.conf"]


def test_a_guest_writes_no_drop_in_which_would_need_a_restart_of_systemd_networkd(node):
    model = {**MODEL, "engine": "existing_pacemaker"}

    assert network.plan(model, "vr1", node([MINE], {MINE: False, THEIRS: False}), keep_retired=True)["drop_ins"] == []


def test_the_interface_of_a_removed_vip_stays_configured_until_the_engine_has_released_the_vip():
    port = {"private_ip": "192.0.2.5", "subnet_cidr": "192.0.2.0/24", "virtual_router_ip": "192.0.2.1", "table": 7000}
    vnics = [
        {**port, "mac": mac, "vnic_id": mac, "interface": f"ens{mac[-1]}", "owned": mac == LEAVING, "addressed": False}
        for mac in (MINE, LEAVING, OTHERS)
    ]

    config = network.until_released({"groups": {}}, {**MODEL, "router": True, "cloud": "oci"}, "vr1", {"vnics": vnics})

    assert [(each["mac"], each["vips"]) for each in config["interfaces"]] == [(LEAVING, [])]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's configuration that the controller generates for each node."""

from __future__ import annotations

import copy
import hashlib
import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.bindings import vip_interfaces
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import (
    agent_config,
    vip_revisions,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import site_changes
from cloudvip.base import interfaces as on_node
from cloudvip.base.config import Reader
from cloudvip.core.config_file import parse
from cloudvip.core.services import agent_names

from tests.unit.plugins.models import installed

NODES = ("vr1", "vr2")
VIPS = {"transit": ("172.20.136.140", "ens3"), "pod1": ("10.0.0.4", "ens5")}
PRIVATE_IPS = {
    address: {"id": f"ocid1.privateip.oc99..{name}", "subnet_id": f"ocid1.subnet.oc99..{name}"}
    for name, (address, _) in VIPS.items()
}
OCI = {
    "tenancy_id": "ocid1.tenancy.oc99..t",
    "instance_id": "ocid1.instance.oc99..vr1",
    "endpoint": "https://iaas.lab-emu-1.ocilab.internal",
    "federation_endpoint": "https://auth.lab-emu-1.ocilab.internal/v1/x509",
    "ca_bundle": None,
    "metadata_url": "http://169.254.169.254/opc/v2",
}


def vnic(node: str, interface: str) -> str:
    return f"ocid1.vnic.oc99..{node}-{interface}"


MODEL: dict[str, Any] = {
    "cluster": "vrouters",
    "engine": "pacemaker",
    "router": True,
    "nodes": list(NODES),
    "groups": [
        {
            "name": "main",
            "preferred_node": None,
            "virtual_router_id": 77,
            "vips": [
                {
                    "name": name,
                    "address": address,
                    "prefix": 28,
                    "state": "present",
                    "display_name": f"vrouters-{name}",
                    "tags": {},
                    "group": "main",
                    "bindings": {
                        node: {
                            "interface": interface,
                            "mac": f"02:00:17:00:0{number}:0A",
                            "vnic_id": vnic(node, interface),
                            "primary": "10.0.0.5",
                        }
                        for number, node in enumerate(NODES)
                    },
                }
                for name, (address, interface) in VIPS.items()
            ],
        }
    ],
    "absent": [],
}


def vnic_fact(interface: str, address: str, **values: Any) -> dict[str, Any]:
    """Return the entry for one of vr1's VNICs in the fact `cloudvip_vnic`."""
    return {
        "vnic_id": vnic("vr1", interface),
        "mac": f"02:00:17:00:00:{interface.removeprefix('ens'):0>2}",
        "private_ip": address,
        "subnet_cidr": "10.0.0.0/28",
        "virtual_router_ip": "10.0.0.1",
        "interface": interface,
        "addressed": True,
        "owned": False,
        "table": None,
        **values,
    }


PRIMARY = vnic_fact("ens3", "172.20.136.131")
VNICS = [PRIMARY, vnic_fact("ens5", "10.0.0.5")]
BARE = vnic_fact("ens5", "10.0.0.5", addressed=False)


def interfaces(*vnics: dict[str, Any], vips: Any = VIPS, kind: str = "interfaces", **changes: Any) -> Any:
    """The interfaces that vr1 configures, with VIPs on these interfaces."""
    model = copy.deepcopy(MODEL)
    template = model["groups"][0]["vips"][0]
    model["groups"][0]["vips"] = [
        {
            **template,
            "name": name,
            "address": address,
            "bindings": {
                "vr1": {**template["bindings"]["vr1"], "vnic_id": vnic("vr1", interface), "interface": interface}
            },
        }
        for name, (address, interface) in vips.items()
    ]
    model.update(nodes=["vr1"], **changes)
    private_ips = {address: {"id": "ocid1.privateip.x", "subnet_id": "ocid1.subnet.x"} for address, _ in vips.values()}
    return agent_config(model, "vr1", vnics, private_ips, OCI)[kind]


def test_the_agent_parses_the_generated_configuration() -> None:
    config = parse(agent_config(MODEL, "vr2", VNICS, PRIVATE_IPS, OCI), "config.json")

    assert [v.to_json() for v in config.group("main").vips] == [
        {
            "name": name,
            "address": address,
            "prefix": 28,
            "interface": interface,
            "mac": "02:00:17:00:01:0a",
            "vnic_id": vnic("vr2", interface),
            "private_ip_id": f"ocid1.privateip.oc99..{name}",
            "subnet_id": f"ocid1.subnet.oc99..{name}",
        }
        for name, (address, interface) in VIPS.items()
    ]


def test_a_vip_groups_revision_hash_is_the_same_on_all_nodes_and_on_the_controller() -> None:
    revisions = {agent_config(MODEL, node, VNICS, PRIVATE_IPS, OCI)["groups"]["main"]["revision"] for node in NODES}

    assert revisions == set(vip_revisions(MODEL, PRIVATE_IPS).values())
    text = '[["10.0.0.4","ocid1.privateip.oc99..pod1"],["172.20.136.140","ocid1.privateip.oc99..transit"]]'
    assert revisions == {hashlib.sha256(text.encode()).hexdigest()[:12]}


def test_a_vip_groups_revision_hash_changes_with_its_addresses_but_not_with_their_order_or_names() -> None:
    renamed = copy.deepcopy(MODEL)
    renamed["groups"][0]["vips"].reverse()
    renamed["groups"][0]["vips"][0]["name"] = "other"
    fewer = copy.deepcopy(MODEL)
    del fewer["groups"][0]["vips"][0]
    replaced = {**PRIVATE_IPS, "10.0.0.4": {"id": "ocid1.privateip.oc99..new"}}

    before = vip_revisions(MODEL, PRIVATE_IPS)

    assert vip_revisions(renamed, PRIVATE_IPS) == before
    assert vip_revisions(fewer, PRIVATE_IPS) != before
    assert vip_revisions(MODEL, replaced) != before


@pytest.mark.parametrize(
    ("private_ips", "missing"),
    [
        ({}, "id"),
        ({**PRIVATE_IPS, "10.0.0.4": {"id": None, "subnet_id": "ocid1.subnet.oc99..pod1"}}, "id"),
        ({**PRIVATE_IPS, "10.0.0.4": {"id": "ocid1.privateip.oc99..pod1"}}, "subnet_id"),
    ],
)
def test_a_missing_private_ip_or_subnet_id_is_refused_except_in_check_mode(
    private_ips: dict[str, Any], missing: str
) -> None:
    with pytest.raises(RefusalError, match=f"private_ips has no {missing} for "):
        agent_config(MODEL, "vr1", VNICS, private_ips, OCI)

    config = agent_config(MODEL, "vr1", VNICS, private_ips, OCI, predicted=True)
    assert "known after creation" in json.dumps(config)


def test_a_vnic_yet_to_be_attached_changes_other_nodes_config_only_in_the_map_of_vnics_to_nodes() -> None:
    model = copy.deepcopy(MODEL)
    del model["groups"][0]["vips"][1]["bindings"]["vr2"]

    def config(node: str, model: dict[str, Any]) -> dict[str, Any]:
        return agent_config(model, node, VNICS, PRIVATE_IPS, OCI, predicted=True)

    known = config("vr1", MODEL)
    assert known["nodes"].pop(vnic("vr2", "ens5")) == "vr2"
    assert config("vr1", model) == known
    assert [vip["name"] for vip in config("vr2", model)["groups"]["main"]["vips"]] == ["transit"]


def test_config_json_maps_each_vip_group_to_its_vrrp_router_id() -> None:
    config = agent_config(MODEL, "vr1", VNICS, PRIVATE_IPS, OCI)

    assert config["vrrp"] == parse(config, "config.json").vrrp == {"main": 77}


def test_an_unknown_node_is_refused() -> None:
    with pytest.raises(RefusalError, match="node 'vr9': expected one of"):
        agent_config(MODEL, "vr9", VNICS, PRIVATE_IPS, OCI)


def test_the_agent_configures_a_vnic_that_nothing_else_has_addressed() -> None:
    expected = {
        "mac": "02:00:17:00:00:05",
        "address": "10.0.0.5",
        "prefix": 28,
        "gateway": "10.0.0.1",
        "table": 7000,
        "vips": ["10.0.0.4"],
        "mtu": 9000,
        "via_main_table": ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16"],
        "known_networks": ["10.0.0.0/28"],
    }

    assert interfaces(PRIMARY, BARE) == [expected]
    # The agent keeps the VNIC after it has configured it.
    assert interfaces(PRIMARY, {**BARE, "addressed": True, "owned": True, "table": 7000}) == [expected]


@pytest.mark.parametrize(
    "vnics",
    [
        (PRIMARY, {**BARE, "addressed": True}),
        (BARE, PRIMARY),
        (PRIMARY, {**BARE, "vnic_id": vnic("vr1", "ens9")}),
    ],
    ids=["something else configures it", "it is the primary one", "it carries no VIP"],
)
def test_the_agent_does_not_configure_a_vnic_that_is_primary_already_has_an_address_or_has_no_vips(
    vnics: tuple[dict[str, Any], ...],
) -> None:
    assert interfaces(*vnics) == []


def test_a_vnic_keeps_its_routing_table_when_other_vnics_are_added_or_removed() -> None:
    vips = {f"pod{n}": (f"10.0.{n}.4", f"ens{n}") for n in (5, 6, 7)}
    kept = vnic_fact("ens6", "10.0.6.5", owned=True, table=7001)
    new = [vnic_fact(f"ens{n}", f"10.0.{n}.5", addressed=False) for n in (7, 5)]

    found = interfaces(PRIMARY, new[0], kept, new[1], vips=vips)

    assert {entry["address"]: entry["table"] for entry in found} == {
        "10.0.5.5": 7000,
        "10.0.6.5": 7001,
        "10.0.7.5": 7002,
    }
    # The table of a removed VNIC is not reused in the run that removes it.
    assert [e["table"] for e in interfaces(PRIMARY, kept, new[1], vips={"pod5": vips["pod5"]})] == [7000]
    gone = {**kept, "table": 7000}
    assert [e["table"] for e in interfaces(PRIMARY, gone, new[1], vips={"pod5": vips["pod5"]})] == [7001]


POD = {"pod1": VIPS["pod1"]}
SHARED: dict[str, Any] = {"kind": "shared_interfaces", "router": False}


def test_a_vip_on_an_externally_configured_interface_gets_a_routing_table_for_its_replies() -> None:
    found = interfaces(*VNICS, vips=POD, **SHARED)

    assert [(entry["address"], entry["vips"]) for entry in found] == [
        # The primary interface is listed too, because replies from the VIP must not leave through it.
        ("172.20.136.131", []),
        ("10.0.0.5", ["10.0.0.4"]),
    ]
    assert interfaces(*VNICS, vips=POD, router=False) == []
    # A run that changes nothing finds the same tables.
    again = [{**vnic, "table": entry["table"]} for vnic, entry in zip(VNICS, found, strict=True)]
    assert interfaces(*again, vips=POD, **SHARED) == found


def test_a_router_adds_no_routing_table_for_replies_on_externally_configured_interfaces() -> None:
    """A route of the VIP's subnet may target the VIP, so a reply sent to that subnet's gateway would loop back."""
    assert interfaces(*VNICS, kind="shared_interfaces", router=True) == []


@pytest.mark.parametrize(("changes", "count"), [({}, 0), ({"way_out": False}, 1), ({"table": 7000}, 1)])
def test_a_nodes_only_vnic_gets_its_own_routing_table_only_if_it_lacks_the_default_route_or_had_one(
    changes: dict[str, Any], count: int
) -> None:
    vips = {"transit": VIPS["transit"]}

    assert len(interfaces({**PRIMARY, **changes}, vips=vips, **SHARED)) == count


def test_the_agent_parses_the_generated_interface_entries() -> None:
    model = copy.deepcopy(MODEL)
    model["groups"][0]["vips"][1]["bindings"]["vr1"]["vnic_id"] = BARE["vnic_id"]

    config = parse(agent_config(model, "vr1", [PRIMARY, BARE], PRIVATE_IPS, OCI), "config.json")

    assert [(i.address, i.table, i.vips) for i in on_node.vip_interfaces(config.file)] == [
        ("10.0.0.5", 7000, ("10.0.0.4",))
    ]

    server = {**MODEL, "router": False}
    six = {**VNICS[1], "ipv6_subnet_cidr": "2001:db8::/64", "ipv6_virtual_router_ip": "fe80::1"}
    config = parse(
        agent_config(server, "vr1", [{**PRIMARY, "ipv6_subnet_cidr": None}, six], PRIVATE_IPS, OCI), "config.json"
    )

    assert [(i.address, i.mtu, i.ipv6) for i in on_node.vip_interfaces(config.file)] == [
        ("172.20.136.131", None, ("", "")),
        ("10.0.0.5", None, ("2001:db8::/64", "fe80::1")),
    ]


CLUSTER = {
    **MODEL,
    "cloud": "oci",
    "profile": "fast",
    "fencing": "none",
    "addresses": {"vr1": "10.0.0.5", "vr2": "10.0.0.6"},
    "checks": [{"name": "ssh", "type": "tcp", "port": 22}],
}


def configured(model: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """The facts of the nodes after the site playbook has given them this model."""
    return {node: installed(model, node) for node in NODES}


def refused(model: dict[str, Any], nodes: dict[str, dict[str, Any]]) -> list[str]:
    return site_changes(model, nodes, agent_fingerprint())


def test_adding_or_removing_vips_does_not_need_the_site_playbook() -> None:
    fewer = copy.deepcopy(CLUSTER)
    del fewer["groups"][0]["vips"][0]

    assert refused(CLUSTER, configured(fewer)) == refused(fewer, configured(CLUSTER)) == []
    assert vip_interfaces(fewer, "vr1") == ["ens5"]


@pytest.mark.parametrize(
    ("setting", "said"),
    [
        ({"engine": "keepalived"}, "cloudvip_engine pacemaker → keepalived"),
        ({"profile": "tolerant"}, "cloudvip_profile fast → tolerant"),
        ({"checks": []}, "health check ssh removed: type tcp; port 22"),
        ({"addresses": {"vr1": "10.0.0.5", "vr2": "10.0.0.9"}}, "node vr2: address 10.0.0.6 → 10.0.0.9"),
        (
            {"nodes": ["vr1"], "addresses": {"vr1": "10.0.0.5"}},
            "the nodes are vr1, and vr1 knows vr1, vr2",
        ),
    ],
)
def test_a_changed_engine_profile_check_or_node_address_needs_the_site_playbook(
    setting: dict[str, Any], said: str
) -> None:
    assert said in refused({**CLUSTER, **setting}, configured(CLUSTER))


def test_a_node_with_another_version_of_the_cloudvip_agent_needs_a_run_of_site_yml() -> None:
    nodes = configured(CLUSTER)
    nodes["vr2"]["site"]["program"] = "0123456789abcdef"

    assert refused(CLUSTER, nodes) == ["vr2 has the program of another version of this playbook"]


def test_a_new_node_needs_the_site_playbook() -> None:
    nodes = {**configured(CLUSTER), "vr2": {"site": {}}}

    assert refused(CLUSTER, nodes) == ["vr2 is new, or has not stored its settings"]


def test_an_openstack_node_gets_the_server_ids_that_it_needs_for_fencing() -> None:
    without = {**MODEL, "cloud": "openstack", "groups": []}
    model = {**without, "instances": {"vr1": "id1", "vr2": "id2"}}

    assert agent_config(model, "vr1", VNICS)["openstack"] == {"instances": {"vr1": "id1", "vr2": "id2"}}
    assert "openstack" not in agent_config(without, "vr1", VNICS)


def test_config_json_lists_the_systemd_units_of_each_vip_group_in_inventory_order() -> None:
    unit: dict[str, Any] = {"group": "main", "agent": None, "options": {}, "essential": True}
    disk = {**unit, "name": "data", "unit": None, "agent": "ocf:heartbeat:Filesystem"}
    services = [
        disk,
        {**unit, "name": "db", "unit": "db"},
        {**unit, "name": "web", "unit": "nginx", "essential": False},
    ]

    config = agent_config({**MODEL, "services": services}, "vr1", VNICS, PRIVATE_IPS, OCI)

    assert config["services"] == {
        "main": [{"unit": "db", "essential": True}, {"unit": "nginx", "essential": False}],
    }
    assert config["site"]["units"] == ["db", "nginx"]
    assert "services" not in agent_config(MODEL, "vr1", VNICS, PRIVATE_IPS, OCI)


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
def test_nodes_that_are_not_routers_also_exchange_health_messages(engine):
    model = {**MODEL, "engine": engine, "router": False}

    assert agent_config(model, "vr1", VNICS, PRIVATE_IPS, OCI)["watches_health"]


def test_a_router_replies_to_its_vip_subnets_through_the_main_routing_table():
    pods = [{**BARE, "way_out": False}, vnic_fact("ens6", "10.0.0.37", subnet_cidr="10.0.0.32/28", way_out=False)]

    (router,) = interfaces(PRIMARY, *pods, vips={"pod1": VIPS["pod1"], "pod2": ("10.0.0.36", "ens6")})
    (server,) = interfaces(PRIMARY, BARE, router=False)

    assert router["via_main_table"] == ["10.0.0.0/28", "10.0.0.32/28"]
    assert "via_main_table" not in server


def test_a_node_finds_a_renamed_ocf_service_by_the_name_of_its_resource() -> None:
    service = {"unit": None, "agent": "ocf:heartbeat:Dummy", "options": {}, "group": "main", "essential": True}
    services = [{**service, "name": "disk", "resource": "data"}, {**service, "name": "mail"}]

    config = agent_config({**MODEL, "services": services}, "vr1", VNICS, PRIVATE_IPS)

    assert agent_names(Reader(config, "config.json")) == {"data": "disk", "mail": "mail"}
    assert agent_names(Reader({}, "config.json")) == {}

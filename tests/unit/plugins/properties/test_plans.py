# SPDX-License-Identifier: GPL-3.0-or-later
"""One key of a running cluster's inventory is changed, dropped or emptied: the plan says so, and no harm is silent."""

import copy
import random
from typing import NamedTuple

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import role_inputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import networks, services, vips

from tests.unit.interpreter import ROOT
from tests.unit.plugins.properties.inventories import Nodes, consent_in

SEEDS = [0, 1, *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(2, 30))]


class Case(NamedTuple):
    """Two values of a key that differ from its default, and a word of each that the plan has to show.

    :param is_needed: whether clients lose service, or something opens, when the key falls back to its default
    :param beside: the settings, or the entry's other keys, that the key needs
    """

    values: tuple
    shown: tuple
    is_needed: bool
    beside: dict | None = None


def plain(one, other, is_needed, beside=None):
    return Case((one, other), (str(one).lower(), str(other).lower()), is_needed, beside)


def entries(name, *addresses, **keys):
    return tuple([{"name": name, "address": each, **keys}] for each in addresses)


SCRIPTS = str(ROOT / "playbooks/files/hetzner-floating-ip"), str(ROOT / "tools/in-lab")
SCRIPT = {"cloud": "command", "command": SCRIPTS[0]}
FENCED = {"fencing": "oci", "fencing_scope": "compartment"}
EXTERNAL = {"engine": "external", "elector": "https://127.0.0.1:8008/primary"}
OPENSTACK = {"cloud": "openstack", "fencing": "openstack"}
PODS = entries("pod", "10.2.0.60/24", "10.2.0.61/24", subnet_id="ocid1.subnet.a")
SETTINGS = {
    "engine": plain("keepalived", "external", True),
    "cloud": plain("aws", "none", True),
    "command": Case(SCRIPTS, ("hetzner-floating-ip", "in-lab"), False, SCRIPT),
    "command_secrets": Case(({"TOKEN": "a"}, {"KEY": "a"}), ("TOKEN", "KEY"), True, SCRIPT),
    "command_packages": Case((["jq"], ["curl"]), ("jq", "curl"), False, SCRIPT),
    "command_timeout": plain(30, 40, True, SCRIPT),
    "command_rate_limit": plain(7200, 9000, True, SCRIPT),
    "profile": plain("fast", "tolerant", True),
    "interface": plain("eth0", "eth1", False, {"cloud": "none"}),
    "linger": plain(False, True, False),
    "give_way": plain(False, True, False),
    "failback_delay": plain(300, 600, False),
    "sync_connections": plain(True, False, True),
    "log_drops": plain(True, False, False),
    "forwarding": plain("all", "own", True),
    "pods": Case(PODS, ("10.2.0.60", "10.2.0.61"), True),
    "generated_pods": Case(PODS, ("10.2.0.60", "10.2.0.61"), True),
    "generated_vips": Case(entries("more", "10.0.0.60/24", "10.0.0.61/24"), ("10.0.0.60", "10.0.0.61"), True),
    "fencing": plain("oci", "none", True, FENCED),
    "fencing_cloud": plain("one", "two", False, OPENSTACK),
    "fencing_tag": plain("ops.cluster=a", "ops.cluster=b", True, FENCED),
    "fencing_scope": plain("compartment", "tenancy", False, FENCED),
    "quorum_device": plain("witness", "arbiter", True),
    "elector": plain("http://127.0.0.1:8008/leader", "http://127.0.0.1:8009/leader", True, EXTERNAL),
    "elector_tls": Case(({"cafile": "/etc/a"}, {"cafile": "/etc/b"}), ("/etc/a", "/etc/b"), True, EXTERNAL),
    "checks": Case(tuple([{"name": "a", "type": "tcp", "port": n}] for n in (22, 23)), ("22", "23"), True),
    "notify": Case(([{"command": "/bin/a"}], [{"command": "/bin/b"}]), ("/bin/a", "/bin/b"), False),
    "services": Case(tuple([{"name": "a", "unit": unit}] for unit in ("one", "two")), ("one", "two"), True),
    "virtual_router_ids": Case(({"main": 77}, {"main": 88}), ("77", "88"), True, {"engine": "keepalived"}),
}
# These need a value for each node, which one file of variables cannot have. `test_site.py` changes them.
OF_EACH_NODE = {"command_node_id", "fence_device"}

ROUTES = tuple([{"route_table_id": "ocid1.routetable.a", "destination": f"172.{n}.0.0/16"}] for n in (28, 29))
NETWORKS = tuple([{"name": "more", "destination": f"172.{n}.0.0/16"}] for n in (28, 29))
RULES = ([{"port": 443}], [{"port": 8443}])
VIP_KEYS = {
    "name": plain("one", "two", False),
    "address": plain("10.1.0.70/24", "10.1.0.71/24", True),
    "group": plain("edge", "core", True),
    "preferred_node": plain("n1", "n2", False, {"group": "own"}),
    "display_name": plain("one", "two", False),
    "tags": Case(({"team": "red"}, {"team": "blue"}), ("red", "blue"), False),
    "defined_tags": Case(({"ops.team": "red"}, {"ops.team": "blue"}), ("red", "blue"), False),
    "public_ip": plain(True, False, False),
    "routes": Case(ROUTES, ("172.28.0.0/16", "172.29.0.0/16"), True),
    "ports": Case(tuple([{"port": n, "from": "10.0.0.0/8"}] for n in (443, 8443)), ("443", "8443"), True),
    "mtu": plain(1400, 1500, True),
    "networks": Case(NETWORKS, ("172.28.0.0/16", "172.29.0.0/16"), True),
    "snat": Case((True, False), ("10.2.0.50", "false"), True),
    "isolated": plain(True, False, True),
    "subnet_id": plain("ocid1.subnet.a", "ocid1.subnet.b", False),
    "nsg_ids": Case(tuple([f"ocid1.networksecuritygroup.{n}"] for n in "ab"), ("group.a", "group.b"), True),
}
# These have only one valid value beside the others, or need another cloud.
FIXED_VIP_KEYS = {"prefix", "interface", "state", "id"}
NETWORK_KEYS = {
    "name": Case(("Acme Corp", "Café: 'B'"), ("Acme Corp", "Café: 'B'"), False),
    "destination": plain("172.18.0.0/24", "172.19.0.0/24", True),
    "via": plain("10.1.0.8", "10.1.0.9", True),
    "mapped_to": plain("100.64.1.0/24", "100.64.2.0/24", True),
    "inbound": Case(RULES, ("443", "8443"), True),
    "outbound": Case(RULES, ("443", "8443"), True),
}
AGENT = {"unit": None, "agent": "ocf:heartbeat:Dummy"}
SERVICE_KEYS = {
    "name": plain("one", "two", False),
    "unit": plain("one", "two", True),
    "agent": Case(("ocf:heartbeat:Dummy", "ocf:heartbeat:Delay"), ("Dummy", "Delay"), True, AGENT),
    "options": Case(({"state": "/a"}, {"state": "/b"}), ("/a", "/b"), True, AGENT),
    "group": plain("own", "main", True),
    "essential": plain(False, True, False),
    "may_run_twice": plain(True, False, False),
    "check": Case(tuple({"type": "tcp", "port": n} for n in (81, 82)), ("81", "82"), True),
    "test": plain("/bin/a", "/bin/b", False),
    "files": Case((["/etc/a"], ["/etc/b"]), ("/etc/a", "/etc/b"), False),
    "timeouts": Case(({"stop": 300}, {"stop": 400}), ("300", "400"), True, AGENT),
}
CASES = {"setting": SETTINGS, "VIP": VIP_KEYS, "network": NETWORK_KEYS, "service": SERVICE_KEYS}


@pytest.fixture(autouse=True)
def _without_role_inputs(monkeypatch, tmp_path):
    monkeypatch.setattr(role_inputs, "yaml_load", lambda _text: {"argument_specs": {}})
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))


def test_each_key_has_a_case():
    assert {*SETTINGS, *OF_EACH_NODE} == set(TABLE)
    assert {*VIP_KEYS, *FIXED_VIP_KEYS} == set(vips.POD_KEYS)
    assert set(NETWORK_KEYS) == set(networks.KEYS)
    assert {*SERVICE_KEYS, "state"} == set(services.KEYS)


def draw_cluster(draw, place, key, beside):
    """Return the settings of routers, and the part of them that gets the key."""
    network = {"name": "customer", "destination": "172.16.1.0/24"}
    others = [{"name": f"c{n}", "destination": f"172.17.{n}.0/24"} for n in range(draw.randint(0, 8))]
    inner = {"name": "inner", "address": "10.1.0.50/24", "networks": draw.sample([network, *others], len(others) + 1)}
    transit = {"name": "transit", "address": "10.0.0.50/24", "preferred_node": "n1"}
    settings = {"cloud": "oci", "vips": draw.sample([transit, inner], 2), "forwarding": "routed"}
    if place == "setting":
        settings |= beside
        return settings, settings
    if place == "network":
        return settings, network
    if place == "VIP":
        address = "10.1.0.60/24" if key == "address" else "10.2.0.50/24"
        pod = {"name": "pod", "address": address, "subnet_id": "ocid1.subnet.a", **beside}
        return settings | {"pods": [pod]}, pod
    service = {"name": "db", "unit": "db", **beside}
    settings["vips"].append({"name": "own", "address": "10.0.0.55/24", "group": "own"})
    return settings | FENCED | {"services": [service]}, service


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize(("place", "key"), [(place, key) for place, cases in CASES.items() for key in cases])
def test_a_change_is_named_with_both_values_and_a_harmful_omission_needs_consent(place, key, seed, tmp_path):
    draw, nodes, case = random.Random(f"{seed} {key}"), Nodes(tmp_path), CASES[place][key]
    settings, part = draw_cluster(draw, place, key, copy.deepcopy(case.beside or {}))

    def text():
        return yaml.safe_dump({f"cloudvip_{name}": value for name, value in settings.items()})

    part[key] = case.values[0]
    nodes.apply(text())

    part[key] = case.values[1]
    refusal = nodes.refusal(text())
    planned = "\n".join(nodes.changes(text(), **consent_in(refusal)))
    assert all(word in planned for word in case.shown), planned
    # A written value needs consent only if it leaves a VIP or a service unnamed.
    assert not refusal or " removed: " in refusal

    part[key] = None
    if seed % 2:
        del part[key]
    refusal = nodes.refusal(text())
    assert refusal or not case.is_needed
    if consent := consent_in(refusal):
        assert case.is_needed
        assert case.shown[0] in refusal
    if consent or not refusal:
        assert case.shown[0] in "\n".join(nodes.changes(text(), **consent))

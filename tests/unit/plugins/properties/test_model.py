# SPDX-License-Identifier: GPL-3.0-or-later
"""Any inventory gives a consistent model or a refusal, and neither shows the secret of a web hook."""

from __future__ import annotations

import json
from ipaddress import ip_address, ip_network
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.plugins.models import vip_review
from tests.unit.plugins.plugin_utils._model.test_model import IPV6, NODES, POD1, POD2, ROUTE, SUBNET, TRANSIT, vnics
from tests.unit.plugins.properties.damage import JSON, damaged, mutated

# A good inventory with every setting.
VARIABLES: dict[str, Any] = {
    "vips": [
        {**TRANSIT, "preferred_node": "vr1", "tags": {"team": "net"}, "public_ip": True, "routes": [ROUTE]},
        {**POD1, "group": "inner", "interface": "ens5", "display_name": "one", "state": "present"},
        {"name": "six", "address": f"{IPV6['address']}/64"},
    ],
    "pods": [{**POD2, "subnet_id": SUBNET}],
    "checks": [
        {"name": "web", "type": "http", "url": "http://127.0.0.1:8080/health", "interval": 5, "timeout": 2},
        {"name": "own", "type": "script", "command": "/usr/local/bin/check 'a b'"},
    ],
    "services": [
        {"name": "dns", "unit": "named", "group": "inner", "essential": False, "check": {"type": "tcp", "port": 53}},
        {"name": "disk", "agent": "ocf:heartbeat:Filesystem", "options": {"device": "/dev/vg/data"}},
    ],
    "notify": [{"url": "https://hooks.example/T0/x", "on": ["moved"]}, {"topic": "ocid1.onstopic.x"}],
    "virtual_router_ids": {"main": 51, "inner": 52},
    "cluster": "vrouters",
    "nodes": NODES[:2],
    "engine": "pacemaker",
    "cloud": "oci",
    "profile": "fast",
    "fencing": "oci",
    "fencing_cloud": "",
    "fencing_tag": "operations.cluster=web",
    "quorum_device": "qd1",
    "elector": "http://127.0.0.1:8008/primary",
    "elector_tls": {},
    "fence_device": {},
}
LISTS = ("vips", "pods", "checks", "services", "notify", "virtual_router_ids")
# YAML also yields dates, keys that are not strings, and strings that cloudvip parses as YAML again.
WORDS = ("keepalived", "external", "openstack", "none", "absent", "CHANGE_ME", "&a [*a]", "!!bool x")
VALUES = JSON | st.sampled_from(WORDS) | st.dates() | st.dictionaries(st.booleans() | st.integers(), JSON, max_size=2)


def review(**changes: Any) -> dict[str, Any]:
    """The model or the problems of the good inventory with these changes."""
    inputs = {**VARIABLES, **changes}
    written = {f"cloudvip_{name}": value for name, value in inputs.items()}
    found: dict[str, Any] = vip_review(inputs.pop("vips"), **{"vnics": vnics(), **inputs}, settings=written)
    assert bool(found["model"]) != bool(found["problems"])
    if found["model"]:
        assert_sound(found["model"])
    return found


def assert_sound(model: dict[str, Any]) -> None:
    """Assert the invariants of the model that the roles rely on."""
    assert json.loads(json.dumps(model)) == model
    present = [vip for group in model["groups"] for vip in group["vips"]]
    for key in ("name", "address"):
        assert len({vip[key] for vip in present + model["absent"]}) == len(present + model["absent"])
    for vip in present:
        subnet = ip_network((vip["address"], vip["prefix"]), strict=False)
        assert list(vip["bindings"]) == model["nodes"]
        assert vip["address"] != str(subnet.network_address)
        for binding in vip["bindings"].values():
            assert binding["primary"] != vip["address"]
            assert subnet.version == 6 or ip_address(binding["primary"]) in subnet
    for group in model["groups"]:
        assert {vip["group"] for vip in group["vips"]} == {group["name"]}
        assert group["preferred_node"] in (None, *model["nodes"])
        assert 1 <= group["virtual_router_id"] <= 255
    if model["engine"] == "keepalived":
        assert len({group["virtual_router_id"] for group in model["groups"]}) == len(model["groups"])
    assert all(check["timeout"] <= check["interval"] for check in model["checks"])


def test_the_base_inventory_of_the_mutation_tests_is_valid() -> None:
    assert review()["problems"] == []


@pytest.mark.parametrize("name", LISTS)
@given(data=st.data())
def test_any_malformed_list_variable_gives_a_cluster_model_or_validation_errors_but_no_crash(
    name: str, data: st.DataObject
) -> None:
    review(**{name: data.draw(mutated(VARIABLES[name], VALUES) | damaged(json.dumps(VARIABLES[name])))})


@given(st.dictionaries(st.sampled_from(list(VARIABLES)), VALUES, min_size=1, max_size=4))
def test_arbitrary_settings_give_a_cluster_model_or_validation_errors_but_no_crash(changes: dict[str, Any]) -> None:
    review(**changes)


@given(st.data())
def test_arbitrary_fence_device_or_tls_settings_give_a_cluster_model_or_validation_errors_but_no_crash(
    data: st.DataObject,
) -> None:
    device = {"agent": "fence_pve", "options": {"plug": 101, "ssl": True}}
    differing = {"fence_device": {NODES[0]: {**device, "options": {}}, NODES[1]: data.draw(mutated(device, VALUES))}}
    tls = data.draw(mutated({"cafile": "/etc/ca.pem", "server_name": "db"}, VALUES))

    review(fencing="devices", fencing_tag="", differing=differing)
    review(engine="external", elector="https://localhost/primary", elector_tls=tls)


GOOD_VIPS = st.lists(
    st.fixed_dictionaries(
        {"address": st.sampled_from([f"10.0.0.{host}/28" for host in (*range(8, 15), *range(40, 47))])},
        optional={"group": st.sampled_from(["main", "a", "B"]), "state": st.sampled_from(["present", "absent"])},
    ),
    min_size=1,
    max_size=5,
    unique_by=lambda vip: vip["address"],
).map(lambda vips: [{"name": f"v{number}", **vip} for number, vip in enumerate(vips)])


@settings(max_examples=50)
@given(GOOD_VIPS, st.sampled_from(["pacemaker", "keepalived"]), st.sampled_from(["oci", "openstack", "none"]))
def test_valid_vips_give_the_same_cluster_model_as_a_list_a_dict_or_a_json_string(
    vips: list[Any], engine: str, cloud: str
) -> None:
    plain = dict.fromkeys(("pods", "services", "notify", "virtual_router_ids", "fencing_tag", "quorum_device"), "")
    inputs = {**plain, "engine": engine, "cloud": cloud, "fencing": "none"}
    by_name = {vip["name"]: {key: value for key, value in vip.items() if key != "name"} for vip in vips}

    found = review(vips=vips, **inputs)

    assert found["problems"] == []
    listed = [vip for group in found["model"]["groups"] for vip in group["vips"]] + found["model"]["absent"]
    assert {vip["name"] for vip in listed} == set(by_name)
    assert review(vips=json.dumps(vips), **inputs) == review(vips=by_name, **inputs) == found


SECRET = "c4n4ry"
URLS = st.builds(
    "{}{}{}{}".format,
    st.sampled_from(["", "", " ", "url:", "url: ", "<", "curl "]),
    st.sampled_from(["https://", "http://", "HTTPS://", "htps://", "https:/", "https//", ""]),
    st.sampled_from(["hooks.example", "hooks.example:x", "[::1", f"me:{SECRET}@hooks.example"]),
    st.sampled_from([f"/T0/{SECRET}", f"?key={SECRET}", f"/#{SECRET}", f"/changeme/{SECRET}", f"/a@b/{SECRET} x"]),
)
KEYS = st.sampled_from(["url", "url", "ulr", "on", True, "command", "topic", "name", "headers"]) | URLS
HOOKS = st.recursive(
    URLS | st.sampled_from(["moved", None]),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(KEYS, inner, min_size=1, max_size=3),
    max_leaves=4,
)


@settings(max_examples=200)
@given(HOOKS | HOOKS.map(json.dumps) | HOOKS.map(lambda hooks: json.dumps(hooks)[:-1]))
def test_the_secret_of_a_web_hook_is_shown_nowhere(hooks: Any) -> None:
    assert SECRET not in str(review(notify=hooks))

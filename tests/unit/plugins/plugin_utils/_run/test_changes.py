# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes of the inventory in the list at the end of a run."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint, site
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes


def vips(*numbers: int) -> list[dict[str, Any]]:
    bindings = {"a": {"interface": "eth0"}}
    return [{"name": "main", "vips": [{"address": f"192.0.2.{number}", "bindings": bindings} for number in numbers]}]


MODEL: dict[str, Any] = {
    "cluster": "web",
    "nodes": ["a", "b"],
    "addresses": {"a": "192.0.2.1", "b": "192.0.2.2"},
    "engine": "pacemaker",
    "profile": "fast",
    "fencing": "none",
    "router": False,
    "groups": vips(50),
    "checks": [{"name": "page", "port": 80}],
}
BUILT = {"site": site(MODEL, "a"), "vips": ["192.0.2.50"], "health_checks": {"checks": MODEL["checks"]}}


def test_the_summary_lists_a_changed_timeout_of_the_custom_cloud_script() -> None:
    model = {**MODEL, "groups": vips(50, 51), "cloud_settings": {"timeout": 9}}

    assert changes(model, {"a": BUILT}, agent_fingerprint()) == [
        "web: time limit or rate limit of the script changed",
        "web: VIP 192.0.2.51 added",
    ]


def test_the_summary_of_a_first_run_lists_the_new_cluster_its_vips_checks_and_fencing() -> None:
    assert changes({**MODEL, "fencing": "oci"}, {"a": {}, "b": {}}, agent_fingerprint()) == [
        "web: new cluster of a, b with the engine pacemaker",
        "web: VIP 192.0.2.50 added",
        "web: health check page added",
        "web: fencing switched on",
    ]


@pytest.mark.parametrize(
    ("wanted", "said"),
    [
        ({}, []),
        ({"fencing": "oci"}, ["fencing switched on"]),
        ({"give_way": False}, ["giving way switched off"]),
        ({"failback_delay": 300}, ["failback after 300 s"]),
        ({"engine": "keepalived"}, ["engine changed from pacemaker to keepalived"]),
        ({"groups": vips(51, 52)}, ["VIPs 192.0.2.51, 192.0.2.52 added", "VIP 192.0.2.50 removed"]),
        ({"groups": vips(*range(50, 70))}, ["19 VIPs added"]),
        ({"checks": [{"name": "page", "port": 81}]}, ["health check page changed"]),
        ({"services": [{"unit": "nginx"}], "notify": ["url"]}, ["service nginx added", "notifications switched on"]),
        ({"quorum_device": "q"}, ["quorum device q added"]),
    ],
)
def test_the_summary_of_a_later_run_lists_each_change_once_for_all_nodes(
    wanted: dict[str, Any], said: list[str]
) -> None:
    assert changes({**MODEL, **wanted}, {"a": BUILT, "b": BUILT}, agent_fingerprint()) == [
        f"web: {line}" for line in said
    ]


def routers(*networks: tuple[str, str], snat: bool = False, isolated: bool = False) -> dict[str, Any]:
    entries = [{"name": name, "destination": destination} for name, destination in networks]
    subnet = {"vip": "192.0.2.50", "snat": snat, "isolated": isolated, "networks": json.dumps(entries)}
    return {**MODEL, "router": True, "routing": {"subnets": [subnet], "synced_group": ""}}


def test_the_summary_lists_added_and_removed_customer_networks_and_changes_of_snat_and_isolation() -> None:
    before = routers(("one", "172.16.1.0/24"), ("two", "172.16.2.0/24"), isolated=True)
    after = routers(("one", "172.16.1.0/24"), ("three", "172.16.3.0/24"), snat=True)

    assert changes(after, {name: {**BUILT, "site": site(before, "a")} for name in "ab"}, agent_fingerprint()) == [
        "web: network 172.16.3.0/24 of three added",
        "web: network 172.16.2.0/24 of two removed",
        "web: SNAT of VIP 192.0.2.50 switched on",
        "web: isolation of VIP 192.0.2.50 switched off",
    ]
    assert changes(after, {name: {**BUILT, "site": site(after, "a")} for name in "ab"}, agent_fingerprint()) == []


def test_the_summary_shows_a_node_with_a_new_name_as_added_and_the_old_one_as_removed() -> None:
    said = changes({**MODEL, "nodes": ["a", "c"]}, {"a": BUILT, "c": {}}, agent_fingerprint())

    assert said == ["web: node c added", "web: node b removed"]


def member(instance_id: str, **members: str) -> dict[str, Any]:
    """The facts of a machine whose configuration has these instance IDs for the nodes."""
    known = {name: {"instance_id": key} for name, key in members.items()}
    return {**BUILT, "instance_id": instance_id, "site": {**BUILT["site"], "members": known}}


@pytest.mark.parametrize(
    ("facts", "said"),
    [
        pytest.param({"instance_id": "new"}, ["web: node b replaced"], id="a new machine"),
        pytest.param(member("new", a="i-a", b="i-b"), ["web: node b replaced"], id="a clone of its peer"),
        pytest.param({"instance_id": "i-b"}, ["web: node b set up again"], id="a new disk"),
        pytest.param(member("i-b", a="former", b="i-b"), [], id="it has missed the replacement of its peer"),
        pytest.param({**member("02:01", a="i-a", b="02:00"), "vnics": [{"mac": "02:01"}]}, [], id="a new MAC address"),
    ],
)
def test_a_new_machine_under_a_known_name_is_reported_as_replaced_and_not_as_added(
    facts: dict[str, Any], said: list[str]
) -> None:
    assert changes(MODEL, {"a": member("i-a", a="i-a", b="i-b"), "b": facts}, agent_fingerprint()) == said


def test_a_cluster_of_an_old_version_is_reported_as_updated_and_not_as_new() -> None:
    assert changes(MODEL, {"a": {"vips": ["192.0.2.50"]}}, agent_fingerprint()) == ["web: cloudvip updated"]


def test_a_cloned_node_is_reported_as_added_despite_its_copied_configuration():
    clone = {**BUILT, "vips": ["192.0.2.49"]}

    said = changes({**MODEL, "nodes": ["a", "b", "c"]}, {"a": BUILT, "b": BUILT, "c": clone}, agent_fingerprint())

    assert said == ["web: node c added"]


def test_renamed_nodes_are_reported_as_renamed_and_not_as_a_new_cluster() -> None:
    model = {**MODEL, "nodes": ["c", "d"], "addresses": {"c": "192.0.2.1", "d": "192.0.2.2"}}

    assert changes(model, {"c": BUILT, "d": BUILT}, agent_fingerprint()) == [
        "web: node a renamed to c",
        "web: node b renamed to d",
    ]


DISK = {"name": "data", "unit": None, "options": {"fstype": "xfs"}}
WEB = {"name": "web", "unit": "nginx", "test": "nginx -t"}


@pytest.mark.parametrize(
    ("services", "said"),
    [
        ([{**DISK, "options": {"fstype": "ext4"}}, WEB], "options of data changed"),
        ([DISK, {**WEB, "files": ["/etc/nginx"]}], "files of nginx changed"),
        ([WEB, DISK], "order of the services changed"),
        ([DISK], "service nginx removed"),
    ],
)
def test_the_summary_lists_each_change_of_the_services_once(services, said):
    built = {**BUILT, "site": site({**MODEL, "services": [DISK, WEB]}, "a")}

    assert changes({**MODEL, "services": services}, {"a": built}, agent_fingerprint()) == [f"web: {said}"]


def test_the_summary_lists_opened_and_closed_ports() -> None:
    def with_port(ports: str) -> Any:
        (group,) = vips(50)
        group["vips"][0]["ports"] = [{"protocol": "tcp", "ports": ports, "source": "0.0.0.0/0"}]
        return {**MODEL, "groups": [group]}

    built = {"a": {**BUILT, "site": site(with_port("80"), "a")}}

    assert changes(with_port("80"), built, agent_fingerprint()) == []
    assert changes(with_port("443"), built, agent_fingerprint()) == [
        "web: port 443/tcp of 192.0.2.50 for 0.0.0.0/0 opened",
        "web: port 80/tcp of 192.0.2.50 for 0.0.0.0/0 closed",
    ]

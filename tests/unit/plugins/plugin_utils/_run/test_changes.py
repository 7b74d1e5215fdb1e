# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes of the inventory in the list at the end of a run."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes, only_customers_differ

from tests.unit.plugins.models import installed
from tests.unit.plugins.properties.inventories import Nodes, inventory

VIP = {"name": "shop", "address": "192.0.2.50", "prefix": 24, "group": "main", "bindings": {"a": {"interface": "eth0"}}}
MODEL: dict[str, Any] = {
    "cluster": "web",
    "nodes": ["a", "b"],
    "addresses": {"a": "192.0.2.1", "b": "192.0.2.2"},
    "engine": "pacemaker",
    "profile": "fast",
    "fencing": "none",
    "router": False,
    "groups": [{"name": "main", "vips": [VIP]}],
    "checks": [{"name": "page", "port": 80}],
}
BUILT = installed(MODEL, "a")
SHOP = {"name": "shop", "address": "10.0.0.50/24"}
POD = {"name": "pod", "address": "10.1.0.50/24"}
CUSTOMER = {"name": "customer3", "destination": "172.16.3.0/24", "outbound": [{"port": 443}, {"port": 8443}]}
DISK = {"name": "data", "agent": "ocf:heartbeat:Dummy", "options": {"fstype": "xfs"}}
WEB = {"name": "web", "unit": "nginx", "test": "nginx -t"}
FENCED = {"cloud": "oci", "fencing": "oci", "fencing_scope": "compartment"}


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    return Nodes(tmp_path)


def routers(*networks, **keys):
    return inventory(SHOP, POD | {"networks": list(networks)} | keys)


def with_nodes(**addresses):
    return {**MODEL, "nodes": list(addresses), "addresses": addresses}


def test_the_list_of_a_first_run_has_the_new_cluster_with_its_settings_vips_and_checks(nodes):
    assert nodes.changes(inventory(checks=[{"name": "ssh", "type": "process", "process": "sshd"}], profile="fast")) == [
        "new cluster of n1, n2 with the engine pacemaker",
        "cloudvip_profile balanced → fast",
        "VIP shop added: address 10.0.0.50/24",
        "health check ssh added: type process; process sshd; interval 2; timeout 1; fall 2; rise 2",
    ]


@pytest.mark.parametrize(
    ("before", "after", "said"),
    [
        (inventory(), inventory(SHOP | {"name": "SHOP", "prefix": 24}), []),
        (inventory(), inventory(engine="keepalived"), ["cloudvip_engine pacemaker → keepalived"]),
        (inventory(), inventory(give_way=False), ["cloudvip_give_way true → false"]),
        (inventory(), inventory(SHOP | {"preferred_node": "n2"}), ["VIP group main: preferred_node none → n2"]),
        (inventory(), inventory(SHOP | {"group": "edge"}), ["VIP shop: group main → edge"]),
        (routers(CUSTOMER), routers(CUSTOMER | {"outbound": "all"}), ["customer3: outbound 443, 8443 → all"]),
        (routers(CUSTOMER), routers(CUSTOMER | {"outbound": CUSTOMER["outbound"][::-1]}), []),
        (routers(CUSTOMER), routers(CUSTOMER | {"inbound": []}), ["customer3: inbound all → none"]),
        (routers(CUSTOMER), routers(CUSTOMER | {"via": "10.1.0.9"}), ["customer3: via none → 10.1.0.9"]),
        (routers(CUSTOMER), routers(CUSTOMER, snat=True), ["subnet 10.1.0.0/24: snat false → 10.1.0.50"]),
        (
            routers(CUSTOMER),
            routers(CUSTOMER) + "cloudvip_forwarding: all",
            ["cloudvip_forwarding routed → all"],
        ),
        (
            inventory(services=[DISK, WEB], **FENCED),
            inventory(services=[WEB, DISK | {"options": {"fstype": "ext4"}}], **FENCED),
            [
                "service data: options {fstype: 'xfs'} → {fstype: 'ext4'}",
                "order of the services data, nginx → nginx, data",
            ],
        ),
    ],
)
def test_a_change_is_listed_once_with_its_old_and_its_new_value(nodes, before, after, said):
    nodes.apply(before)

    assert nodes.changes(after) == said


@pytest.mark.parametrize(
    ("wanted", "is_expected"),
    [
        (routers(CUSTOMER, {"name": "new", "destination": "172.17.0.0/24"}), True),
        (routers(CUSTOMER | {"inbound": []}), True),
        (routers(CUSTOMER), False),
        (routers(CUSTOMER | {"inbound": []}, group="other") + "cloudvip_forwarding: routed", False),
        (routers(CUSTOMER | {"inbound": []}, ports=[{"port": 80, "from": "0.0.0.0/0"}]), False),
    ],
)
def test_the_engine_is_left_alone_only_if_all_changes_concern_customers(nodes, wanted, is_expected):
    nodes.apply(routers(CUSTOMER))

    assert only_customers_differ(nodes.plan(wanted), nodes.facts) is is_expected


def test_what_is_removed_or_opened_comes_before_what_is_added(nodes):
    old, new = ({"name": f"Acme Corp {n}", "destination": f"172.17.{n}.0/24"} for n in (1, 2))
    nodes.apply(routers(CUSTOMER, old))

    assert nodes.changes(routers(new, CUSTOMER | {"outbound": "all"}, name="inner")) == [
        "network Acme Corp 1 removed: destination 172.17.1.0/24; VIP 10.1.0.50; inbound all; outbound all",
        "customer3: outbound 443, 8443 → all",
        "VIP inner: name pod → inner",
        "network Acme Corp 2 added: destination 172.17.2.0/24; VIP 10.1.0.50; inbound all; outbound all",
    ]


@pytest.mark.parametrize("name", ["Acme Corp", 'O\'Neil "& Söhne": 東京', "{{ a }} #sealed; b"])
def test_a_customers_name_reaches_the_plan_and_the_nodes_as_text(nodes, name):
    nodes.apply(routers(CUSTOMER | {"name": name}))

    assert nodes.changes(routers(CUSTOMER | {"name": name, "inbound": []})) == [f"{name}: inbound all → none"]
    config = json.loads((nodes.directory / "n1/config.json").read_text())
    assert config["routing"]["subnets"][0]["networks"][0]["name"] == name


def test_a_name_with_a_line_break_is_refused(nodes):
    assert "'a\\nb': expected one line" in nodes.refusal(routers(CUSTOMER | {"name": "a\nb"}))


def test_each_of_many_additions_is_listed_and_the_unchanged_part_of_a_long_list_is_counted(nodes):
    ports = [{"port": port} for port in range(1, 12)]
    more = [{"name": f"c{number}", "destination": f"172.18.{number}.0/24"} for number in range(200)]
    nodes.apply(routers(CUSTOMER | {"outbound": ports[:-1]}))

    first, *added = nodes.changes(routers(CUSTOMER | {"outbound": ports[1:]}, *more))

    assert first == "customer3: outbound 1, 9 unchanged → 11, 9 unchanged"
    assert len(added) == 200


def test_neither_the_list_nor_the_stored_model_has_a_secret(nodes):
    secret = "hunter2-hunter2"
    text = inventory(
        checks=[{"name": "a", "type": "script", "command": ["/bin/a", f"-p{secret}"]}],
        services=[WEB | {"test": f"nginx {secret}", "check": {"type": "http", "url": f"http://a/?token={secret}"}}],
        notify=[{"url": f"https://hooks.example.com/{secret}"}, {"command": f"/bin/b {secret}"}],
    )

    listed = nodes.changes(text)
    nodes.apply(text)

    assert "cloudvip_notify none → https://hooks.example.com/…, /bin/b …" in listed
    assert secret not in str([listed, nodes.facts])


def test_the_summary_shows_a_node_with_a_new_name_as_added_and_the_old_one_as_removed() -> None:
    said = changes(with_nodes(a="192.0.2.1", c="192.0.2.3"), {"a": BUILT, "c": {}}, agent_fingerprint())

    assert said == ["web: node b removed", "web: node c added"]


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


def test_a_cloned_node_is_reported_as_added_despite_its_copied_configuration():
    clone = {**BUILT, "vips": ["192.0.2.49"]}

    said = changes(
        with_nodes(**MODEL["addresses"], c="192.0.2.3"), {"a": BUILT, "b": BUILT, "c": clone}, agent_fingerprint()
    )

    assert said == ["web: node c added"]


def test_renamed_nodes_are_reported_as_renamed_and_not_as_a_new_cluster() -> None:
    model = with_nodes(c="192.0.2.1", d="192.0.2.2")

    assert changes(model, {"c": BUILT, "d": BUILT}, agent_fingerprint()) == [
        "web: node a renamed to c",
        "web: node b renamed to d",
    ]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The role starts and stops keepalived on the nodes in an order that moves no group."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from tests.integration.roles.fake_nodes import Nodes

pytestmark = [pytest.mark.root, pytest.mark.ansible]
NAMES = ("vr1", "vr2")
ADDRESSES = {"vr1": "10.0.0.11", "vr2": "10.0.0.12"}


def model(**preferred: str | None) -> dict[str, Any]:
    """Return a model with these groups, each with its preferred node."""
    vip = {
        "address": "10.0.0.50",
        "bindings": {name: {"interface": "ens3", "mac": "02:00:17:00:00:03"} for name in NAMES},
    }
    groups = [
        {"name": name, "preferred_node": node, "virtual_router_id": number, "vips": [vip]}
        for number, (name, node) in enumerate(preferred.items(), 10)
    ]
    return {
        "nodes": list(NAMES),
        "addresses": ADDRESSES,
        "interfaces": dict.fromkeys(NAMES, "ens3"),
        "checks": [],
        "groups": groups,
    }


@pytest.fixture
def nodes(tmp_path: Path) -> Nodes:
    return Nodes(tmp_path, NAMES)


def hold(nodes: Nodes, node: str, *held: str) -> None:
    """Make the stub of `cloudvip status` on a node report these groups as claimed."""
    groups = {name: {"claimed": name in held, "vips": [{"cloud": "here"}]} for name in ("main", "other")}
    (nodes.root / node / "status").write_text(json.dumps({"groups": groups}))


def start(nodes: Nodes, wanted: dict[str, Any], absent: tuple[str, ...] = ()) -> tuple[int, str]:
    """Run the task files that start keepalived, and return the number of changes and the output."""
    features = {"version": "2.3.3", "keywords": ["down_timer_adverts"]}
    good, changed, output = nodes.play(
        "keepalived",
        *("first_masters", "start", "apply"),
        keepalived_model=wanted,
        keepalived_nodes=wanted["nodes"],
        keepalived_absent_nodes=absent,
        __keepalived_features=features,
        __keepalived_installed={"changed": False},
    )
    assert good, output
    return changed, output


def test_a_vip_groups_vrrp_instance_starts_on_its_current_holder_before_the_other_nodes(nodes: Nodes) -> None:
    hold(nodes, "vr1", "other")
    hold(nodes, "vr2", "main")

    wanted = model(main="vr1", other=None) | {"nodes": [*NAMES, "vr3"], "addresses": {**ADDRESSES, "vr3": "10.0.0.13"}}
    wanted["interfaces"]["vr3"] = "ens3"
    bindings = wanted["groups"][0]["vips"][0]["bindings"]
    bindings["vr3"] = bindings["vr1"]

    start(nodes, wanted, absent=("vr3",))

    calls = nodes.calls()
    first = [call for call in calls if "keepalived.service" in call and call.split()[2] == "start"]
    assert sorted(first) == [
        "vr1 systemctl start keepalived.service other",
        "vr2 systemctl start keepalived.service main",
    ]
    # Only the later reload gives all nodes all groups.
    assert [calls.count(f"{name} systemctl reload keepalived.service main other") for name in NAMES] == [1, 1]
    for name in NAMES:
        reload = calls.index(f"{name} systemctl reload keepalived.service main other")
        assert f"{name} cloudvip handover 11" in calls[:reload]
    # The handover has to begin before cloudvip-vrrp starts and finds a group without a master.
    assert all(calls.index(f"{name} cloudvip handover 60") < min(map(calls.index, first)) for name in NAMES)
    # The dead node stays a peer.
    for name in NAMES:
        assert "10.0.0.13" in (nodes.root / name / "etc/keepalived/keepalived.conf").read_text()


def test_keepalived_starts_on_the_standbys_after_the_holder_is_master_and_is_idempotent(nodes: Nodes) -> None:
    hold(nodes, "vr1")
    hold(nodes, "vr2", "main", "other")

    start(nodes, model(main=None, other="vr1"))

    calls = nodes.calls()
    holder, other = (calls.index(f"{name} systemctl start keepalived.service main other") for name in ("vr2", "vr1"))
    assert holder < calls.index("vr2 ip") < calls.index("vr2 ip 192.0.2.10/32 192.0.2.11/32") < other
    # A handover that outlasted the election would leave the VIPs on two nodes after the next failover.
    assert calls.index("vr2 ip 192.0.2.10/32 192.0.2.11/32") < calls.index("vr2 cloudvip handover 0") < other
    changed, output = start(nodes, model(main=None, other="vr1"))
    assert changed == 0, output
    assert sorted(call for call in nodes.calls() if "ip" not in call.split()) == [
        "vr1 cloudvip apply",
        "vr2 cloudvip apply",
    ]


def test_the_holder_of_a_renamed_vip_group_is_first_to_get_the_new_vrrp_instance_and_last_to_lose_the_old(
    nodes: Nodes,
) -> None:
    hold(nodes, "vr1")
    hold(nodes, "vr2", "main")
    start(nodes, model(main=None))
    renamed = model(edge=None)
    renamed["groups"][0]["virtual_router_id"] = 20
    # Only the holder has claims and markers.
    nodes.program("ls", '#!/bin/sh\ntest "$NODE" = vr1 || echo claimed-edge.json claimed-main.json\n')
    (nodes.root / "bin/ip").rename(nodes.root / "ip")
    nodes.program("ip", f'#!/bin/sh\ntest "$NODE" = vr1 || exec {nodes.root}/ip\n')
    nodes.calls()

    start(nodes, renamed)

    assert [call for call in nodes.calls() if "reload" in call or "192.0.2.20" in call] == [
        "vr2 systemctl reload keepalived.service edge main",
        "vr2 ip 192.0.2.20/32 192.0.2.10/32",
        "vr1 systemctl reload keepalived.service edge",
        "vr2 systemctl reload keepalived.service edge",
    ]


def test_a_vip_group_without_a_holder_starts_on_its_preferred_node(nodes: Nodes) -> None:
    for name in NAMES:
        hold(nodes, name)

    start(nodes, model(main="vr2", other=None))

    starts = [call for call in nodes.calls() if call.split()[1:3] == ["systemctl", "start"]]
    assert [call for call in starts if "keepalived.service" in call] == [
        "vr2 systemctl start keepalived.service main",
        "vr1 systemctl start keepalived.service main other",
    ]
    assert {f"{name} systemctl start cloudvip-vrrp.service" for name in NAMES} <= set(starts)


@pytest.mark.parametrize("entry", ["vips", "main"])
def test_no_node_is_changed_after_a_peer_has_left_the_play(nodes: Nodes, entry: str) -> None:
    members = [*NAMES, "failed"]

    good, changed, output = nodes.play("keepalived", entry, keepalived_nodes=members, keepalived_model=model(main=None))

    assert (good, changed, nodes.calls()) == (True, 0, []), output


def test_retire_stops_cloudvip_vrrp_on_all_nodes_before_it_stops_keepalived(nodes: Nodes) -> None:
    nodes.run("cloudvip-vrrp.service", "keepalived.service")
    for name in NAMES:
        for unit in ("cloudvip-vrrp.service", "keepalived.service.d/cloudvip.conf"):
            path = nodes.root / name / "etc/systemd/system" / unit
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text("Wants=cloudvip-vrrp.service\nExecStart=/usr/sbin/cloudvip vrrp\n")

    good, _, output = nodes.play("keepalived", "retire")

    assert good, output
    calls = nodes.calls()
    consumers = [calls.index(f"{name} systemctl stop cloudvip-vrrp.service") for name in NAMES]
    assert max(consumers) < min(calls.index(f"{name} systemctl stop keepalived.service") for name in NAMES)
    assert not list(nodes.root.glob("vr?/etc/systemd/system/**/*.conf"))
    assert not list(nodes.root.glob("vr?/enabled/keepalived.service"))
    good, changed, output = nodes.play("keepalived", "retire")
    assert (good, changed) == (True, 0), output


def test_retire_leaves_a_keepalived_that_cloudvip_has_not_configured_alone(nodes: Nodes) -> None:
    nodes.run("keepalived.service")

    good, changed, output = nodes.play("keepalived", "retire")

    assert (good, changed) == (True, 0), output
    assert nodes.calls() == []


THEIRS = """vrrp_instance dns {
    authentication {
        auth_pass hush
    }
    virtual_ipaddress {
        10.0.0.53/24
    }
}
"""


@pytest.mark.parametrize("entry", ["preflight", "main"])
def test_a_running_keepalived_with_a_foreign_configuration_is_refused(nodes: Nodes, entry: str) -> None:
    (nodes.root / "vr2/running/keepalived.service").touch()
    (nodes.root / "vr2/etc/keepalived/keepalived.conf").write_text(THEIRS)

    good, changed, output = nodes.play("keepalived", entry, keepalived_nodes=list(NAMES), keepalived_model=model())

    assert (good, changed, nodes.calls()) == (False, 0, []), output
    assert "but one runs here. It serves:\n  vrrp_instance dns: 10.0.0.53/24\n" in output
    assert "hush" not in output


def test_retire_leaves_keepalived_running_if_the_user_has_replaced_its_configuration(nodes: Nodes) -> None:
    nodes.run("keepalived.service")
    for name in NAMES:
        (nodes.root / name / "etc/systemd/system").mkdir(parents=True)
        (nodes.root / name / "etc/systemd/system/cloudvip-vrrp.service").write_text("ours\n")
        (nodes.root / name / "etc/keepalived/keepalived.conf").write_text(THEIRS)

    good, _, output = nodes.play("keepalived", "retire")

    assert good, output
    assert [call for call in nodes.calls() if "keepalived.service" in call.split()] == []


def test_lines_added_by_hand_to_keepalived_conf_are_refused_before_any_change(nodes: Nodes) -> None:
    path = nodes.root / "vr2/etc/keepalived/keepalived.conf"
    own = ("notify_master /usr/local/bin/up", "notify_backup /usr/local/bin/down")
    edited = "\n".join(
        ("vrrp_script cloudvip_consumer {", "}", "vrrp_instance main {", "    state BACKUP", *own, "}", "")
    )
    path.write_text(edited)

    good, changed, output = nodes.play("keepalived", "preflight", keepalived_nodes=list(NAMES))

    assert (good, changed, path.read_text()) == (False, 0, edited), output
    for line in own:
        assert f"\n- vr2: vrrp_instance main > {line}\n" in output
    assert "conf.d/NAME-OF-THE-INSTANCE/own.conf" in output


def test_the_selinux_module_is_installed_once_and_only_on_nodes_with_selinux(nodes: Nodes) -> None:
    (nodes.root / "vr1/etc/selinux").mkdir()
    (nodes.root / "vr1/etc/selinux/config").touch()
    (nodes.root / "vr1/running/keepalived.service").touch()

    assert nodes.play("keepalived", "selinux", __keepalived_plan={"handover": 10})[:2] == (True, 2)
    calls = nodes.calls()
    assert calls[0].startswith("vr1 semodule --install=")
    assert calls[-1] == "vr1 systemctl reload keepalived.service"

    # Create the directory that the real semodule would have created.
    (nodes.root / "vr1/var/lib/selinux/targeted/active/modules/400/cloudvip_keepalived").mkdir(parents=True)
    assert nodes.play("keepalived", "selinux")[:2] == (True, 0)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The VRRP instances that the role keepalived plans, and the detection of manual edits in keepalived.conf."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.instances import (
    keepalived_first_groups,
    keepalived_instances,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.lines import keepalived_own_lines
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.owner import (
    check_foreign,
    check_renamed_groups,
)

ALL = ["down_timer_adverts"]
TEMPLATE = (Path(__file__).parents[5] / "templates/keepalived/keepalived.conf.j2").read_text()
# A keepalived.conf as written by version 0.1.0.
WRITTEN = """#
# Ansible managed
#
# Who is master of a group's instance. What follows from that is done by cloudvip-vrrp.service, which reads the FIFO.
global_defs {
    router_id n1
    enable_script_security
    script_user keepalived_script
    vrrp_version 3
    vrrp_check_unicast_src
    # A master that gives way says so once more: the other one learns that there were two.
    vrrp_higher_prio_send_advert true
    vrrp_startup_delay 2
    vrrp_notify_fifo /run/cloudvip/vrrp.fifo
    dynamic_interfaces
    max_auto_priority 50
    min_auto_priority_delay 50000
    vrrp_rlimit_rttime 2000000
}

vrrp_script cloudvip_consumer {
    script "/usr/bin/env systemctl is-active --quiet cloudvip-vrrp.service"
    interval 2
    fall 5
    rise 1
    user root
}

vrrp_script web {
    script "/usr/sbin/cloudvip check --optional web"
    interval 3
    timeout 2
    fall 4
    rise 5
}

track_file cloudvip_main {
    file /run/cloudvip/weight-main.json
    weight 1
    init_file 0
}

vrrp_instance main {
    state BACKUP
    interface ens3
    virtual_router_id 77
    priority 240
    advert_int 0.1
    down_timer_adverts 5
    preempt_delay 300
    unicast_src_ip 10.0.0.11
    unicast_peer {
        10.0.0.12
    }
    track_interface {
        ens5
    }
    track_script {
        cloudvip_consumer
        web
    }
    track_file {
        cloudvip_main
    }
    virtual_ipaddress {
        192.0.2.77/32 dev lo scope host no_track
    }
}
"""


def model(nodes: int = 3, **preferred: str | None) -> dict[str, Any]:
    """Return a model with one group for each keyword argument, whose value is the group's preferred node."""
    names = [f"vr{number}" for number in range(1, nodes + 1)]
    vips = [
        {"bindings": {name: {"interface": interface, "mac": f"02:00:17:00:00:0{interface[-1]}"} for name in names}}
        for interface in ("ens3", "ens5", "ens6", "ens5")
    ]
    return {
        "nodes": names,
        "addresses": {name: f"10.0.0.{number}" for number, name in enumerate(names, 11)},
        "interfaces": dict.fromkeys(names, "ens3"),
        "groups": [
            {"name": name, "preferred_node": node, "virtual_router_id": number, "vips": vips}
            for number, (name, node) in enumerate((preferred or {"main": None}).items(), 77)
        ],
    }


def instance(
    wanted: dict[str, Any], node: str = "vr1", *, advert_int: float = 0.1, adverts: int = 5, **options: Any
) -> Any:
    (found,) = keepalived_instances(wanted, node, advert_int, adverts, **options)
    return found


def priorities(wanted: dict[str, Any]) -> dict[str, int]:
    return {node: instance(wanted, node)["priority"] for node in wanted["nodes"]}


def status(*held: str, cloud: str = "here") -> dict[str, Any]:
    groups = ("main", "other")
    return {
        "groups": {name: {"claimed": name in held, "vips": [{"cloud": "here"}, {"cloud": cloud}]} for name in groups}
    }


def test_the_preferred_node_has_the_highest_priority_and_the_others_follow_in_inventory_order() -> None:
    assert priorities(model()) == {"vr1": 240, "vr2": 160, "vr3": 80}
    assert priorities(model(main="vr3")) == {"vr3": 240, "vr1": 160, "vr2": 80}
    assert priorities(model(2)) == {"vr1": 240, "vr2": 160}


def test_sixteen_nodes_get_distinct_valid_vrrp_priorities() -> None:
    found = priorities(model(16))

    assert len(set(found.values())) == 16
    assert 1 <= min(found.values()) < max(found.values()) <= 254


@pytest.mark.parametrize("known", [[], [ALL, []]])
@pytest.mark.parametrize(("advert_int", "adverts", "third"), [(0.1, 5, 0.17), (0.1, 12, 0.4), (1, 20, 6.67)])
def test_without_down_timer_adverts_the_interval_is_stretched_so_that_three_adverts_take_as_long(
    known: list[list[str]], advert_int: float, adverts: int, third: float
) -> None:
    found = instance(model(), advert_int=advert_int, adverts=adverts, known=known)

    assert (found["advert_int"], found["down_timer_adverts"]) == (third, None)


def test_an_unknown_node_is_refused() -> None:
    with pytest.raises(RefusalError, match="node 'vr9': expected one of"):
        instance(model(), "vr9")


def test_keepalived_starts_first_on_the_node_that_already_holds_a_vip_group() -> None:
    statuses = {"vr1": status(), "vr2": status("main"), "vr3": status()}

    found = {node: keepalived_first_groups(model(main="vr1", other=None), node, statuses) for node in statuses}

    assert found == {"vr1": [], "vr2": ["main"], "vr3": []}


def test_a_vip_group_that_no_node_holds_starts_on_its_preferred_node() -> None:
    statuses = {"vr1": status("other"), "vr2": status(), "vr3": status()}
    wanted = model(main="vr2", other="vr2")

    assert [keepalived_first_groups(wanted, node, statuses) for node in statuses] == [["other"], ["main"], []]


@pytest.mark.parametrize(
    ("preferred", "statuses", "groups"),
    [
        pytest.param(None, {"vr2": status("main", cloud="elsewhere")}, [], id="the cloud has overtaken the claim"),
        pytest.param(None, {"vr2": status("main", cloud="unknown")}, ["main"], id="not knowing moves nothing"),
        pytest.param("vr2", {"vr2": status()}, [], id="a preference moves nothing in a cluster that runs"),
        pytest.param("vr2", {}, [], id="keepalived runs everywhere"),
    ],
)
def test_a_node_joining_a_running_cluster_is_started_first_only_for_vip_groups_it_may_still_hold(
    preferred, statuses, groups
):
    assert keepalived_first_groups(model(main=preferred), "vr2", statuses) == groups


def test_lines_that_the_role_has_written_are_not_reported_as_manual_edits() -> None:
    assert keepalived_own_lines({"n1": WRITTEN, "n2": ""}, TEMPLATE) == []
    # A line that only an older template had is not a manual edit either.
    assert keepalived_own_lines({"n1": WRITTEN}, TEMPLATE.replace("    dynamic_interfaces\n", "")) == []


@pytest.mark.parametrize(
    ("after", "added", "named"),
    [
        (
            "    state BACKUP\n",
            '    notify_master "/usr/local/bin/up"\n',
            'vrrp_instance main > notify_master "/usr/local/bin/up"',
        ),
        ("", "virtual_server 10.0.0.9 80 {\n  real_server 10.0.0.7 80 {\n  }\n}\n", "virtual_server 10.0.0.9 80"),
        ("", 'vrrp_script own {\n  script "/bin/true"\n  fall 2\n}\n', 'vrrp_script own > script "/bin/true"'),
        (
            "no_track\n",
            "        10.0.0.99/24 dev ens5\n",
            "vrrp_instance main > virtual_ipaddress > 10.0.0.99/24 dev ens5",
        ),
        ("global_defs {\n", "    notification_email {\n  a@b\n}\n", "global_defs > notification_email"),
    ],
)
def test_lines_that_a_user_has_added_to_keepalived_conf_are_reported(after: str, added: str, named: str) -> None:
    edited = WRITTEN.replace(after, after + added, 1) if after else WRITTEN + added

    assert keepalived_own_lines({"n1": WRITTEN, "n2": edited}, TEMPLATE) == [f"n2: {named}"]


@pytest.mark.parametrize(
    "conf",
    ["vrrp_instance VI_1 {\n  notify_master /x\n}\n", "# Not for cloudvip-vrrp\nvirtual_server 10.0.0.9 80 {\n}\n"],
)
def test_a_foreign_configuration_is_not_checked_for_manual_edits_even_if_it_mentions_cloudvip(conf: str) -> None:
    assert keepalived_own_lines({"n1": conf}, TEMPLATE) == []


def test_each_line_of_the_keepalived_conf_template_is_known_so_it_is_not_taken_for_a_manual_edit() -> None:
    """If this fails, add the line to EVER_WRITTEN."""
    written = re.sub(r"{{.*?}}", "x", re.sub(r"{%.*?%}|{#.*?#}|{{ ansible_managed .*?}}", "", TEMPLATE))

    assert "vrrp_script cloudvip_consumer {" in written.splitlines()
    assert keepalived_own_lines({"n1": written}, "") == []


@pytest.mark.parametrize(
    ("former", "files", "is_refused"),
    [({"old": ["a"]}, "own.conf", True), ({"old": ["a"]}, "", False), ({"old": ["z"], "web": ["a"]}, "x.conf", False)],
    ids=["renamed", "renamed without own files", "removed"],
)
def test_a_rename_is_refused_if_keepalived_would_no_longer_read_the_users_files(former, files, is_refused):
    task = SimpleNamespace(node="n1", command=lambda _: {"stdout": files})
    model = {"groups": [{"name": "web", "vips": [{"address": "a"}]}]}

    with pytest.raises(RefusalError, match=r"own\.conf.*conf\.d/web") if is_refused else contextlib.nullcontext():
        check_renamed_groups(task, model, former)


FOREIGN = {"work": "runs", "serves": ["vrrp_instance dns: 10.0.0.53/24, 2001:DB8::53", "virtual_server 10.0.0.53 53"]}


def test_the_plan_for_taking_over_a_running_keepalived_says_what_has_to_be_done_and_what_would_be_left_out() -> None:
    (both,), (one,) = check_foreign(FOREIGN, {"10.0.0.53", "2001:db8::53"}), check_foreign(FOREIGN, {"10.0.0.53"})

    assert "A run is refused until" in both
    assert both.endswith("The inventory lacks: virtual_server 10.0.0.53 53.")
    assert one.endswith("The inventory lacks: 2001:db8::53, virtual_server 10.0.0.53 53.")


@pytest.mark.parametrize("planned", [(), {"10.0.0.5"}])
def test_a_run_and_a_plan_that_takes_over_no_address_refuse_a_running_keepalived(planned) -> None:
    with pytest.raises(RefusalError, match="but one runs here"):
        check_foreign(FOREIGN, planned)

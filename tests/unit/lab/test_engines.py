# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the state of Pacemaker and keepalived from their commands and journals."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pytest

from lab import engines
from lab.control import LabError
from lab.engines import Keepalived, NoEngine, Pacemaker
from lab.shell import exec_in

NODES = ("vr1", "vr2", "vr3")


def crm_mon(holder: str = "vr1", *, quorum: bool = True, offline: str = "", resource: str = "", more: str = "") -> str:
    nodes = "".join(
        f'<node name="{n}" online="{str(n != offline).lower()}" pending="false" unclean="false"/>' for n in NODES
    )
    return (
        f'<pacemaker-result><summary><current_dc present="true" with_quorum="{str(quorum).lower()}"/></summary>'
        f'<nodes>{nodes}</nodes><resources><resource id="main" role="Started" failed="false" blocked="false" '
        f'orphaned="false" {resource}><node name="{holder}"/></resource></resources>{more}</pacemaker-result>'
    )


def pacemaker(views: Mapping[str, str | None], constraints: str = "<constraints/>") -> Pacemaker:
    def exec_on(node: str, argv: Sequence[str]) -> str:
        answer = views[node]
        if answer is None:
            raise LabError("off")
        return answer if argv[0] == "crm_mon" else constraints

    return Pacemaker(exec_on)


WELL: Mapping[str, str | None] = dict.fromkeys(NODES, crm_mon())


def test_a_healthy_pacemaker_cluster_reports_its_serving_node_and_no_problems() -> None:
    view = pacemaker(WELL).view(NODES)
    assert view.problems == ()
    assert view.serving == {"vr1"}


_FAILURE = '<failures><failure op_key="main_start_0" node="vr2"/></failures>'
_FENCING = '<fence_history><fence_event action="reboot" target="vr2" status="{}"/></fence_history>'
_COUNT = (
    '<node_history><node name="vr2"><resource_history id="main" fail-count="INFINITY"/></node></node_history>'
)  # fmt: skip


@pytest.mark.parametrize(
    ("views", "expected"),
    [
        ({"vr2": None}, "vr2: the cluster's state cannot be read"),
        ({"vr2": crm_mon(offline="vr3")}, "vr2 does not see all nodes online"),
        ({"vr2": crm_mon(quorum=False)}, "vr2 sees no quorum"),
        ({"vr3": crm_mon(resource='pending="Starting"')}, "vr3 sees main Started Starting on vr1"),
        ({"vr3": crm_mon().replace("Started", "Stopped")}, "vr3 sees main Stopped on vr1"),
        ({"vr3": crm_mon().replace('failed="false"', 'failed="true"')}, "vr3 sees main Started failed on vr1"),
        ({"vr3": crm_mon().replace('blocked="false"', 'blocked="true"')}, "vr3 sees main Started blocked on vr1"),
        (
            {"vr3": crm_mon().replace('<node name="vr1"/></r', '<node name="vr1"/><node name="vr2"/></r')},
            "vr3 sees main Started on vr1, vr2",
        ),
        ({"vr1": crm_mon(more=_FAILURE)}, "vr1 sees a failed action: main_start_0 on vr2"),
        ({"vr1": crm_mon(more=_COUNT)}, "vr1 sees a fail count of INFINITY for main"),
    ],
)
def test_each_kind_of_pacemaker_problem_is_reported(views: Mapping[str, str | None], expected: str) -> None:
    assert expected in pacemaker({**WELL, **views}).view(NODES).problems


def test_a_constraint_left_by_a_move_is_a_problem_but_a_configured_one_is_not() -> None:
    left = '<constraints><rsc_location id="cli-ban-main-on-vr1"/><rsc_location id="main-prefers"/></constraints>'
    assert pacemaker(WELL, left).view(NODES).problems == ("constraint cli-ban-main-on-vr1 is left",)


@pytest.mark.parametrize(
    ("views", "whole"),
    [
        ({}, True),
        # A failed action that has not expired yet does not affect membership.
        ({"vr1": crm_mon(more=_FAILURE)}, True),
        ({"vr1": crm_mon(offline="vr2")}, False),
        ({"vr1": crm_mon(more=_FENCING.format("pending"))}, False),
        ({"vr1": crm_mon(more=_FENCING.format("success"))}, True),
        ({"vr3": None}, False),
    ],
)
def test_pacemaker_membership_is_complete_when_all_nodes_see_each_other_and_no_fencing_is_pending(
    views: Mapping[str, str | None], whole: bool
) -> None:
    assert pacemaker({**WELL, **views}).whole(NODES) is whole


ONLINE = 'online="true" pending="false" unclean="false"'
LISTED = f"""<pacemaker-result>
  <nodes><node name="vr1" {ONLINE} type="member"/><node name="vr2" {ONLINE}/></nodes>
  <resources>
    <resource id="cloudvip-main" resource_agent="ocf:cloudvip:vips"><node name="vr2"/></resource>
    <resource id="fence" resource_agent="stonith:fence_oci"><node name="vr1"/></resource>
    <group id="web"><resource id="web-ip" resource_agent="ocf:x:y"><node name="vr1"/></resource></group>
    <resource id="idle" resource_agent="ocf:x:y"/>
    <clone id="ping-clone"><resource id="ping" resource_agent="ocf:x:y"><node name="vr1"/></resource></clone>
  </resources>
</pacemaker-result>"""


@pytest.mark.parametrize(
    ("vr1", "expected"),
    [
        (ONLINE, True),
        ('online="false" pending="false" unclean="false"', False),
        ('online="true" pending="true" unclean="false"', False),
        ('online="true" pending="false" unclean="true"', False),
    ],
)
def test_all_online_is_false_if_a_node_is_offline_pending_or_unclean(vr1: str, expected: bool) -> None:
    assert engines.all_online(LISTED.replace(f'{ONLINE} type="member"', vr1)) is expected


def test_a_move_skips_clones_and_fence_devices_and_its_constraint_is_cleared_once():
    commands = []
    engine = Pacemaker(lambda node, argv: commands.append((node, *argv[2:])) or LISTED)
    engine.move("vr1")
    engine.settle("vr2")
    engine.settle("vr2")
    assert commands[1:] == [("vr1", "web", "--move"), ("vr2", "web", "--clear")]


# -- keepalived --------------------------------------------------------------------------------------------------------

# Log messages of keepalived 2.1.5, 2.2.7 and 2.3.3.
MASTER = """Registering Kernel netlink reflector
(main) Entering BACKUP STATE (init)
VRRP sockpool: [ifindex(  2), family(IPv4), proto(112), fd(12,13) unicast, address(172.20.136.131)]
(main) Entering MASTER STATE
"""
BACKUP = MASTER + "(main) Master received advert from 172.20.136.132 with higher priority 240, ours 160\n"
BACKUP += "(main) Entering BACKUP STATE\n"
FAULT = MASTER + "Netlink reports ens5 down\n(main) Entering FAULT STATE\n(main) sent 0 priority\n"
NO_INTERFACE = "(main): entering FAULT state (interface ens5 down)\n(main) Entering FAULT STATE (init)\n"


@pytest.mark.parametrize(
    ("journal", "state"),
    [
        (MASTER, {"main": "MASTER"}),
        (BACKUP, {"main": "BACKUP"}),
        (FAULT, {"main": "FAULT"}),
        (NO_INTERFACE, {"main": "FAULT"}),
        (FAULT + "Netlink reports ens5 up\n(main) Entering BACKUP STATE\n", {"main": "BACKUP"}),
        (MASTER + "(web) Entering BACKUP STATE (init)\n", {"main": "MASTER", "web": "BACKUP"}),
        ("Starting VRRP child process, pid=716\n", {}),
    ],
)
def test_the_state_of_a_vrrp_instance_is_the_last_one_that_keepalived_logged(
    journal: str, state: dict[str, str]
) -> None:
    assert engines.vrrp_states(journal) == state


def keepalived(journals: Mapping[str, str | None], stopped: str = "") -> Keepalived:
    def exec_on(node: str, argv: Sequence[str]) -> str:
        journal = journals[node]
        if journal is None or (argv[0] == "systemctl" and node == stopped):
            raise LabError("off")
        return {"systemctl": "inactive\nactive\n", "cat": "vrrp_instance main {\n"}.get(argv[0], journal)

    return Keepalived(exec_on)


ONE_MASTER: Mapping[str, str | None] = {"vr1": BACKUP, "vr2": MASTER, "vr3": BACKUP}


def test_a_healthy_keepalived_cluster_reports_its_master_and_no_problems() -> None:
    engine = keepalived(ONE_MASTER)
    assert engine.view(NODES).problems == ()
    assert engine.view(NODES).serving == {"vr2"}
    assert engine.whole(NODES)


@pytest.mark.parametrize(
    ("journals", "stopped", "expected"),
    [
        ({"vr1": MASTER}, "", "main is MASTER on vr1, vr2"),
        ({"vr2": BACKUP}, "", "main is MASTER on no node"),
        ({"vr3": FAULT}, "", "vr3: main is in state FAULT"),
        ({"vr3": None}, "", "vr3: keepalived does not run, or cannot be asked"),
        # The last state in the journal of the stopped keepalived is still MASTER.
        ({}, "vr2", "vr2: keepalived does not run, or cannot be asked"),
        ({}, "vr2", "main is MASTER on no node"),
    ],
)
def test_each_kind_of_keepalived_problem_is_reported(
    journals: Mapping[str, str | None], stopped: str, expected: str
) -> None:
    engine = keepalived({**ONE_MASTER, **journals}, stopped)
    assert expected in engine.view(NODES).problems
    assert not engine.whole(NODES)


def test_a_vrrp_instance_that_is_no_longer_configured_has_no_state() -> None:
    engine = keepalived({**ONE_MASTER, "vr1": BACKUP + "(edge) Entering MASTER STATE\n"})
    assert engine.states("vr1") == {"main": "BACKUP"}


# -- engine detection --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("states", "name"),
    [("failed\nactive\n", "keepalived"), ("active\nactive\n", "pacemaker"), ("inactive\nreloading\n", None)],
)
def test_the_engine_is_detected_from_the_active_service_on_a_reachable_node(states, name):
    def exec_on(node, _argv):
        if node == "vr1":
            raise LabError("off")
        return states

    assert engines.find(NODES, exec_on).name == name


def test_a_cluster_without_an_engine_reports_a_problem_but_no_missing_member() -> None:
    view = NoEngine().view(NODES)
    assert view.problems == ("none of vr1, vr2, vr3 runs a cluster engine",)
    assert view.serving == frozenset()
    assert NoEngine().whole(NODES)
    with pytest.raises(LabError, match=r"vr1 runs no engine .* pacemaker, keepalived"):
        NoEngine().move("vr1")


# -- commands on nodes -------------------------------------------------------------------------------------------------


def test_the_error_of_a_failed_command_names_the_node_the_command_and_its_stderr(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("lab.nodes.inside.argv", lambda node, argv: ["sh", "-c", f"echo {node} >&2; exit {argv[1]}"])
    assert exec_in("vr1", ["exit", "0"]) == ""
    with pytest.raises(LabError, match="vr1: exit 3: vr1"):
        exec_in("vr1", ["exit", "3"])

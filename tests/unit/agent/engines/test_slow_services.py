# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned moves and maintenance with Pacemaker wait for a service that takes long to stop or start."""

from types import SimpleNamespace
from xml.etree import ElementTree

import pytest
from cloudvip.engines.pacemaker import crm_mon, steering
from cloudvip.engines.pacemaker.withdrawal import PacemakerWithdrawal

from tests.unit.agent.engines.test_engine import WELL

SERVICE = """<group id="cloudvip.services.main">
  <resource id="cloudvip.service.data" resource_agent="ocf:heartbeat:Filesystem" role="{}"><node name="n1"/></resource>
</group></resources>"""


@pytest.fixture
def cluster(monkeypatch):
    """A two-node cluster whose service has the state `role`, with attrd's dampening and the move's constraint.

    is_pinned(at): whether the constraint would apply at that time without further commands.
    """
    state = SimpleNamespace(role="Started", now=0.0, rule=None, after_command=lambda: None)
    delays, writes = {}, {}

    def query():
        return ElementTree.fromstring(WELL.replace("</resources>", SERVICE.format(state.role)))

    def run(argv, **_):
        options = dict(zip(argv, [*argv[1:], ""], strict=True))
        if argv[0] == "attrd_updater":
            key = options["--node"], options["--name"]
            delays[key] = int(options.get("--delay", delays.get(key, 0)))
            written = [each for each in writes.get(key, ()) if each[0] <= state.now]
            writes[key] = [*written, (state.now + delays[key], options.get("--update") or options.get("--update-both"))]
        elif "--xml-text" in options:
            state.rule = ElementTree.fromstring(options["--xml-text"]).find("rule")
        state.after_command()
        return b"<constraints/>"

    def is_pinned(at):
        values = {name: value for (_node, name), each in writes.items() for when, value in each if when <= at}
        values["#uname"] = "n2"
        return state.rule is not None and all(values.get(e.attrib["attribute"]) == e.get("value") for e in state.rule)

    state.is_pinned = is_pinned
    monkeypatch.setattr(crm_mon, "query", query)
    monkeypatch.setattr(steering.process, "run", run)
    # There is no wall clock to read.
    monkeypatch.setattr(steering, "time", SimpleNamespace(monotonic=lambda: state.now))
    monkeypatch.setattr(PacemakerWithdrawal, "is_running", lambda _: True)
    return state


@pytest.mark.parametrize(("role", "is_busy"), [("Stopping", True), ("Starting", True), ("Started", False)])
def test_a_move_and_a_maintenance_keep_waiting_while_a_service_starts_or_stops(cluster, role, is_busy):
    move = steering.PacemakerSteering("main", "n2")
    maintenance = PacemakerWithdrawal(None, SimpleNamespace(node="n1", site={}))

    cluster.role = role

    assert (move.progress().busy, maintenance.remaining().busy) == (is_busy, is_busy)


@pytest.mark.parametrize(
    ("task", "call", "online", "state"),
    [
        ("stop", -1, "true", "Stopping"),
        ("start", -1, "true", "Starting"),
        ("monitor", -1, "true", "Started"),
        ("start", 7, "true", "Started"),
        ("stop", -1, "false", "Started"),
    ],
)
def test_a_pending_start_or_stop_is_detected_although_crm_mon_shows_the_service_as_started(
    monkeypatch, task, call, online, state
):
    history = f"""<node name="n1"><resource_history id="cloudvip.service.data">
      <operation_history call="{call}" task="{task}"/></resource_history></node></node_history>"""
    shown = WELL.replace("</resources>", SERVICE.format("Started")).replace("</node_history>", history)
    shown = shown.replace('id="1" online="true"', f'id="1" online="{online}"')
    monkeypatch.setattr(crm_mon.process, "run", lambda *_, **__: shown.encode())

    status = crm_mon.query()

    assert [agent.state for agent in crm_mon.agents(status)] == [state]
    assert bool(crm_mon.busy_resources(status)) == (state != "Started")


@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize(
    "resource",
    ['id="cloudvip-db" resource_agent="ocf:cloudvip:vips"', 'id="cloudvip-fence" resource_agent="stonith:fence_x"'],
)
def test_a_move_and_a_maintenance_do_not_wait_for_the_endless_retries_in_a_cloud_outage(monkeypatch, resource):
    status = WELL.replace("</resources>", f'<resource {resource} role="Starting"/></resources>')
    move = steering.PacemakerSteering("main", "n2")
    maintenance = PacemakerWithdrawal(None, SimpleNamespace(node="n2", site={}))

    monkeypatch.setattr(crm_mon, "query", lambda: ElementTree.fromstring(status))

    assert (move.progress().busy, maintenance.remaining().busy) == (False, False)


def test_the_constraint_of_a_move_lasts_until_the_move_ends(cluster):
    move = steering.PacemakerSteering("main", "n2")
    move.begin()
    cluster.role = "Stopping"

    for cluster.now in range(0, 3600, 10):
        move.progress()
        assert cluster.is_pinned(cluster.now)
        assert cluster.is_pinned(cluster.now + 30)

    move.end()
    cluster.now += 600
    move.progress()
    assert cluster.rule is None


def test_a_move_that_is_killed_after_any_command_pins_the_group_for_a_minute_at_most(cluster):
    move, lasts = steering.PacemakerSteering("main", "n2"), []
    cluster.after_command = lambda: lasts.append(cluster.is_pinned(cluster.now + 60))

    move.begin()
    cluster.now = 20
    move.progress()

    assert lasts == [False] * 8


@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize(("call", "status", "holder"), [(8, 0, "n1"), (8, 5, ""), (-1, 193, ""), (3, 0, "")])
def test_a_move_ends_only_when_a_monitor_has_passed_after_the_start(monkeypatch, call, status, holder):
    history = f"""<node name="n1"><resource_history id="cloudvip.service.data"><operation_history call="7" rc="0"/>
      <operation_history call="{call}" interval="20000ms" rc="{status}"/></resource_history></node></node_history>"""
    shown = WELL.replace("</resources>", SERVICE.format("Started")).replace("</node_history>", history)
    monkeypatch.setattr(crm_mon, "query", lambda: ElementTree.fromstring(shown))

    assert steering.PacemakerSteering("main", "n2").progress().holder == holder


@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize(
    ("is_starting", "failed_on", "expected"),
    [(False, [], ("n2", False)), (True, [], ("", True)), (True, ["n2"], ("", False))],
)
def test_a_move_ends_only_when_the_service_has_stayed_up_on_the_target(monkeypatch, is_starting, failed_on, expected):
    move = steering.PacemakerSteering("main", "n2", lambda _: is_starting)
    monkeypatch.setattr(steering, "_node_of", lambda *_: "n2")
    monkeypatch.setattr(steering, "_is_monitored", lambda *_: True)
    monkeypatch.setattr(steering, "_failures", lambda _: failures(failed_on))

    assert (move.progress().holder, move.progress().busy) == expected


@pytest.mark.usefixtures("cluster")
def test_a_move_does_not_wait_for_a_disabled_service_to_start_on_the_target(monkeypatch):
    services = SERVICE.replace("</group>", '<resource id="cloudvip.service.web" target_role="Stopped"/></group>')
    status = ElementTree.fromstring(WELL.replace("</resources>", services.format("Started")))
    monkeypatch.setattr(crm_mon, "query", lambda: status)
    move = steering.PacemakerSteering("main", "n2", lambda _: True)
    monkeypatch.setattr(steering, "_node_of", lambda *_: "n2")
    monkeypatch.setattr(steering, "_is_monitored", lambda *_: True)

    assert move.progress().holder == "n2"


@pytest.mark.parametrize(("failed_on", "is_busy"), [(["n2"], True), (["n2", "n1"], False)])
def test_a_move_stops_waiting_for_a_service_that_has_failed_on_both_nodes(cluster, monkeypatch, failed_on, is_busy):
    move = steering.PacemakerSteering("main", "n2")
    cluster.role = "Starting"
    monkeypatch.setattr(steering, "_failures", lambda _: failures(failed_on))

    assert move.progress().busy == is_busy


def failures(nodes):
    return {(node, "cloudvip.service.data_start_0", "9"): ElementTree.Element("failure") for node in nodes}

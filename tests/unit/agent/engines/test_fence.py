# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence agent against the emulated OCI, whose instances take time to power off."""

from __future__ import annotations

import io
import itertools
import json
import xml.etree.ElementTree as ET
from collections.abc import Callable
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements
from cloudvip.base.findings import Level
from cloudvip.base.process import ProcessError, TimedOutError
from cloudvip.base.transport import Endpoint, Response
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.oci.fencing import OciFenceDriver
from cloudvip.clouds.oci.signing import OciRequest, signed_call
from cloudvip.core.fencing import Fencing, connect, optional_config
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.core.mover import Mover
from cloudvip.core.record import HoldDown
from cloudvip.engines.pacemaker import fence
from cloudvip.engines.pacemaker.crm_mon import MAINTENANCE_ATTRIBUTE, fencing_findings
from cloudvip.report.doctor import doctor

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state import PRIVATE_IP, NullEffects
from lab.cloud.testing import Running
from lab.topology import ocid
from tests.unit.agent.emulated import SUBNETS, Node, allow, holders, private_ip
from tests.unit.agent.fakes import FakeClock

pytestmark = pytest.mark.usefixtures("root")
VICTIM = ocid("instance", "vr2")
POWER = ("INSTANCE_READ", "INSTANCE_POWER_ACTIONS")


class Hypervisor(FakeClock):
    """A clock that completes each accepted power action after `seconds` (None: never)."""

    def __init__(self, lab: Running, seconds: float | None) -> None:
        super().__init__()
        assert isinstance(lab.effects, NullEffects)
        self._lab = lab
        self._actions = lab.effects.actions
        self._known = len(self._actions)
        self._seconds = seconds
        self._begun = 0
        self._due: list[tuple[float, Callable[[], object]]] = []

    @property
    def actions(self) -> list[tuple[str, str]]:
        return self._actions[self._known :]

    def sleep(self, seconds: float) -> None:
        for name, action in self.actions[self._begun :]:
            self._begun += 1
            if self._seconds is not None:
                self.after(self._seconds, name, {"STOP": "STOPPED", "START": "RUNNING"}[action])
        super().sleep(seconds)
        due = [act for when, act in self._due if when <= self.monotonic()]
        self._due = [(when, act) for when, act in self._due if when > self.monotonic()]
        for act in due:
            act()

    def after(self, seconds: float, name: str, state: str) -> None:
        """Schedule an instance to reach `state` after `seconds`."""
        act = partial(self._lab.call, self._lab.cloud.set_instance_state, name, state)
        self._due.append((self.monotonic() + seconds, act))


class Agent:
    """The fence agent on one node. Its default target is vr2."""

    def __init__(self, lab: Running, directory: Path, seconds: float | None = 5.0, name: str = "vr1") -> None:
        self.lab = lab
        self.node = Node(lab, name, directory)
        self.clock = Hypervisor(lab, seconds)
        self.file = directory / f"{name}.json"
        self.configure("vr1", "vr2")

    def configure(self, *nodes: str) -> None:
        """Write a configuration in which these nodes form the cluster."""
        self.node.configure(instances={name: ocid("instance", name) for name in nodes})
        vnics = {ocid("vnic", f"{name}/{interface}"): name for name in nodes for interface in SUBNETS}
        self.file.write_text(json.dumps({**json.loads(self.file.read_text()), "nodes": vnics}))

    def run(self, action: str, *options: str, **parameters: str) -> tuple[int, str, str]:
        given = {"nodename": "vr2", "plug": VICTIM, **parameters, "action": action}
        data = io.StringIO("".join(f"{name}={value}\n" for name, value in given.items()))
        output, errors = io.StringIO(), io.StringIO()
        argv = ["fence_cloudvip", *options]
        return fence.main(argv, data, output, errors, self.connect), output.getvalue(), errors.getvalue()

    def connect(self) -> Fencing:
        mover = self.node.mover
        mover.clock, config = self.clock, optional_config(mover)
        return Fencing(
            mover,
            config,
            OciFenceDriver(config, mover.state, mover.clock, mover.log, self.lab.metadata_url(self.node.name)),
        )

    @property
    def victim(self) -> str:
        return self.lab.cloud.instance_named("vr2").lifecycle_state


@pytest.fixture
def agent(lab: Running, tmp_path: Path) -> Agent:
    permit(lab)
    return Agent(lab, tmp_path)


def permit(lab: Running, *permissions: str) -> None:
    allow(lab)
    condition = ", ".join(f"request.permission='{p}'" for p in permissions or POWER)
    statement = f"allow dynamic-group nodes to use instances in tenancy where any {{{condition}}}"
    lab.call(lab.cloud.iam.create_policy, TENANCY_ID, "fence", "fence", [statement])


def test_off_succeeds_only_when_the_cloud_reports_the_instance_as_stopped(agent: Agent) -> None:
    assert agent.run("off") == (0, "", "")

    assert agent.victim == "STOPPED"
    assert agent.clock.actions == [("vr2", "STOP")]
    assert agent.clock.monotonic() >= 5


def test_a_reboot_starts_the_node_again_and_does_not_wait_for_the_boot(agent: Agent) -> None:
    assert agent.run("reboot") == (0, "", "")

    assert agent.clock.actions == [("vr2", "STOP"), ("vr2", "START")]
    assert agent.victim == "STARTING"


def test_a_reboot_succeeds_if_the_node_is_off_but_cannot_be_started_again(agent: Agent) -> None:
    agent.lab.fault(effect="status", status=500, code="InternalError", method="POST", path="instances")
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", "STOPPED")

    assert agent.run("reboot")[0] == 0

    assert agent.victim == "STOPPED"
    assert "it is off and stays off" in agent.node.log.lines[-1]
    assert "InternalError" in agent.node.log.lines[-1]


@pytest.mark.parametrize(("is_marked", "state"), [(False, "STARTING"), (True, "STOPPED")])
def test_a_node_that_is_found_off_is_started_unless_it_is_in_maintenance(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, is_marked: bool, state: str
) -> None:
    def crm_attribute(argv: list[str], **_: object) -> bytes:
        if not (is_marked and {"vr2", MAINTENANCE_ATTRIBUTE} <= set(argv)):
            raise ProcessError("crm_attribute failed with status 105")
        return b""

    monkeypatch.setattr("cloudvip.engines.pacemaker.fence.run", crm_attribute)
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", "STOPPED")

    assert agent.run("reboot")[0] == 0

    assert agent.victim == state
    assert ("it is in maintenance" in agent.node.log.lines[-1]) is is_marked


@pytest.mark.parametrize(
    ("slow", "code", "state"), [("maintenance", 1, "RUNNING"), (MAINTENANCE_ATTRIBUTE, 0, "STOPPED")]
)
def test_a_timeout_of_the_maintenance_query_is_treated_as_maintenance(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, slow: str, code: int, state: str
) -> None:
    def crm_attribute(argv: list[str], **_: object) -> bytes:
        raise TimedOutError("no answer") if slow in argv else ProcessError("crm_attribute failed with status 105")

    monkeypatch.setattr("cloudvip.engines.pacemaker.fence.run", crm_attribute)

    assert (agent.run("reboot")[0], agent.victim) == (code, state)


def test_a_node_in_maintenance_fences_only_on_a_manual_command(agent: Agent) -> None:
    agent.node.mover.maintenance.enter(MaintenancePeriod("", 0))

    assert (agent.run("reboot")[0], agent.clock.actions) == (1, [])
    assert (agent.run("", "-o", "off", "-n", VICTIM)[0], agent.victim) == (0, "STOPPED")


@pytest.mark.parametrize("action", ["off", "reboot"])
def test_a_node_does_not_fence_itself_when_its_peer_has_refused_to(agent: Agent, action: str) -> None:
    agent.file.write_text(json.dumps({**json.loads(agent.file.read_text()), "node": "vr1"}))

    code, _, errors = agent.run(action, nodename="vr1", plug=ocid("instance", "vr1"))

    assert (code, agent.clock.actions) == (1, [])
    assert "does not fence itself" in errors


def test_in_an_existing_cluster_a_reboot_always_restarts_the_node(agent: Agent) -> None:
    agent.file.write_text(json.dumps({**json.loads(agent.file.read_text()), "foreign_engine": True}))

    for _ in range(4):
        assert agent.run("reboot")[0] == 0
        agent.clock.sleep(120)

    assert agent.clock.actions.count(("vr2", "START")) == 4


def test_a_node_that_is_fenced_repeatedly_is_restarted_only_three_times(agent: Agent) -> None:
    for _ in range(4):
        assert agent.run("reboot")[0] == 0
        agent.clock.sleep(120)

    assert (agent.victim, agent.clock.actions.count(("vr2", "START"))) == ("STOPPED", 3)
    reason = "fenced and restarted 3 times"
    assert reason in agent.node.log.lines[-1]
    assert [f.subject for f in doctor(agent.node.mover) if reason in f.text] == ["fencing of vr2"]

    assert agent.run("", "-o", "reboot", "-n", VICTIM)[0] == 0
    agent.clock.sleep(120)
    assert agent.node.run("reset-damping")[0] == 0
    assert agent.run("reboot")[0] == 0
    assert agent.clock.actions.count(("vr2", "START")) == 5


def test_off_fails_if_the_instance_never_stops(lab: Running, tmp_path: Path) -> None:
    permit(lab)
    agent = Agent(lab, tmp_path, None)

    code, output, errors = agent.run("off")

    assert (code, output) == (1, "")
    assert "not known to be off: it is STOPPING" in errors
    # The cluster's own limit is 180 s.
    assert agent.clock.monotonic() <= 150


@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "status", "status": 404},
        {"effect": "status", "status": 401},
        {"effect": "status", "status": 429},
        {"effect": "status", "status": 503},
        {"effect": "status", "status": 200},
        {"effect": "drop"},
    ],
)
@pytest.mark.parametrize("action", ["off", "status"])
def test_off_and_status_fail_if_the_api_gives_no_valid_answer(agent: Agent, fault: dict[str, Any], action: str) -> None:
    agent.lab.fault(**fault, service="api")

    assert agent.run(action)[0] == 1

    assert agent.clock.actions == []


def test_fencing_succeeds_when_the_api_recovers(agent: Agent) -> None:
    agent.lab.fault(effect="status", status=503, service="api", count=20)

    assert agent.run("off")[0] == 0
    assert agent.victim == "STOPPED"


def test_off_succeeds_if_the_response_to_the_stop_is_lost_but_the_instance_stops(agent: Agent) -> None:
    agent.lab.fault(effect="apply_then_fail", method="POST", path="instances", count=1)

    assert agent.run("off")[0] == 0
    assert agent.clock.actions == [("vr2", "STOP")]


@pytest.mark.parametrize("state", ["STARTING", "PROVISIONING", "MOVING", "CREATING_IMAGE"])
def test_a_stop_that_is_refused_is_sent_again(agent: Agent, state: str) -> None:
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", state)
    agent.clock.after(5, "vr2", "RUNNING")

    assert agent.run("off")[0] == 0
    assert agent.clock.actions == [("vr2", "STOP")]


@pytest.mark.parametrize(
    ("state", "code"),
    [("RUNNING", 0), ("STOPPING", 0), ("STARTING", 0), ("TERMINATING", 0), ("STOPPED", 2), ("TERMINATED", 2)],
)
def test_status_reports_off_only_for_stopped_and_terminated_instances(agent: Agent, state: str, code: int) -> None:
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", state)

    assert agent.run("status")[0] == code


def test_a_node_that_is_being_stopped_itself_does_not_fence_its_peer(agent: Agent) -> None:
    """The peer fenced first, but the cloud is slow to power this node off."""
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr1", "STOPPING")

    code, _, errors = agent.run("off")

    assert code == 1
    assert "this node is STOPPING itself" in errors
    assert agent.clock.actions == []


@pytest.mark.parametrize(
    ("method", "path"),
    [("GET", "privateIps/"), ("PUT", "privateIps/"), ("GET", ocid("instance", "vr1")), ("POST", "instances/")],
)
def test_one_of_two_nodes_that_fence_each_other_stays_on(
    lab: Running, agent: Agent, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, method: str, path: str
) -> None:
    """The first node freezes just before one of its requests, while the other completes its fencing."""
    other = Agent(lab, tmp_path, name="vr2")
    other.clock = agent.clock
    waiting = [method]

    def interrupted(endpoint: Endpoint, request: OciRequest, *rest: Any) -> Response:
        if waiting == [request.method] and path in request.target:
            waiting.clear()
            assert other.run("off", nodename="vr1", plug=ocid("instance", "vr1"))[0] == 0
            agent.clock.frozen += 60
        return signed_call(endpoint, request, *rest)

    monkeypatch.setattr("cloudvip.clouds.oci.client.signed_call", interrupted)

    assert agent.run("off")[0] == 1

    assert not waiting
    assert agent.clock.actions == [("vr1", "STOP")]


@pytest.mark.parametrize("let_go", [False, True])
def test_after_fencing_the_holder_reclaims_the_vips_that_the_fenced_node_had_taken(
    lab: Running, agent: Agent, tmp_path: Path, let_go: bool
) -> None:
    loser = Node(lab, "vr2", tmp_path)
    assert agent.node.run("claim", "main")[0] == 0
    assert loser.run("claim", "main")[0] == 0
    if let_go:
        agent.node.mover.record("main").change(HoldDown, began_at=agent.clock.monotonic(), unreachable={"vr2": 1})

    assert agent.run("reboot")[0] == 0

    assert holders(lab) == {agent.node.vnic(interface) for interface in SUBNETS}
    assert not agent.node.mover.record("main").read().hold_down.seconds_left(agent.clock.monotonic())


def set_maintenance(monkeypatch: pytest.MonkeyPatch, node: str, **by_lifetime: str) -> None:
    """Give a node the attribute `maintenance`, as crm_attribute on vr1 shows it."""

    def crm_attribute(argv: list[str], **_: object) -> bytes:
        options = dict(itertools.pairwise(argv))
        value = by_lifetime.get(options.get("--lifetime", "forever")) if options["--name"] == "maintenance" else None
        if options.get("--node", "vr1") != node or value is None:
            raise ProcessError("crm_attribute failed with status 105")
        return f"{value}\n".encode()

    monkeypatch.setattr("cloudvip.engines.pacemaker.fence.run", crm_attribute)


@pytest.mark.parametrize(("node", "said"), [("vr2", "it is in maintenance"), ("vr1", "this node is in maintenance")])
@pytest.mark.parametrize(
    "attribute",
    [*({"forever": value} for value in ("true", "on", "Yes", "y", "1")), {"reboot": "on", "forever": "off"}],
    ids=str,
)
def test_a_node_in_maintenance_is_not_fenced_and_does_not_fence(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, node: str, said: str, attribute: dict[str, str]
) -> None:
    set_maintenance(monkeypatch, node, **attribute)

    code, _, errors = agent.run("reboot")

    assert code == 1
    assert said in errors
    assert agent.clock.actions == []


@pytest.mark.parametrize("attribute", [{"forever": "off"}, {"reboot": "false", "forever": "on"}], ids=str)
def test_a_node_whose_maintenance_has_ended_is_fenced(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, attribute: dict[str, str]
) -> None:
    set_maintenance(monkeypatch, "vr2", **attribute)

    assert agent.run("off")[0] == 0


def test_fencing_does_not_claim_vips_for_a_node_that_was_not_the_holder(
    lab: Running, agent: Agent, tmp_path: Path
) -> None:
    holder = Node(lab, "vr2", tmp_path)
    assert holder.run("claim", "main")[0] == 0

    assert agent.run("off")[0] == 0

    assert holders(lab) == {holder.vnic(interface) for interface in SUBNETS}


def test_on_waits_until_the_instance_runs(agent: Agent) -> None:
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", "STOPPED")

    assert agent.run("on")[0] == 0
    assert agent.victim == "RUNNING"


def test_a_missing_permission_is_named(lab: Running, tmp_path: Path) -> None:
    permit(lab, "INSTANCE_READ")

    code, _, errors = Agent(lab, tmp_path).run("off")

    assert code == 1
    assert "{INSTANCE_POWER_ACTIONS}" in errors


def test_monitor_queries_every_node_and_names_one_that_does_not_exist(agent: Agent) -> None:
    assert agent.run("monitor") == (0, "", "")
    assert agent.run("list")[1] == "".join(f"{ocid('instance', n)},{n}\n" for n in ("vr1", "vr2"))

    agent.configure("vr1", "vr9")

    code, _, errors = agent.run("monitor")
    assert code == 1
    assert "vr9: " in errors


def test_the_fence_agent_works_without_a_configuration_file(agent: Agent) -> None:
    settings = json.loads(agent.file.read_text())["oci"]
    agent.file.unlink()
    # Cache the lab's settings: those derived from the metadata service would name Oracle's real endpoints.
    agent.node.state.write("instance", settings)

    assert agent.run("off")[0] == 0
    assert agent.victim == "STOPPED"


def test_the_metadata_action_needs_neither_configuration_nor_cloud() -> None:
    def connect() -> Fencing:
        raise AssertionError("the cluster's controller may not read the configuration")

    output = io.StringIO()

    assert fence.main(["fence_cloudvip"], io.StringIO("action=metadata\n"), output, io.StringIO(), connect) == 0

    described = ET.fromstring(output.getvalue())
    assert {p.get("name") for p in described.iter("parameter")} == {"action", "plug"}
    assert {a.get("name") for a in described.iter("action")} == {
        *("on", "off", "reboot", "status", "list", "monitor", "metadata", "validate-all")
    }


@pytest.mark.parametrize("options", [["-o"], ["--help"], ["-o", "explode"], ["-o", "status"], ["status"]])
def test_wrong_usage_fails_without_calling_the_cloud(options: list[str]) -> None:
    def connect() -> Fencing:
        raise AssertionError("nothing may be asked")

    errors = io.StringIO()

    assert fence.main(["fence_cloudvip", *options], io.StringIO(), io.StringIO(), errors, connect) == 1
    assert errors.getvalue()


def test_parameters_can_be_given_as_command_line_options(agent: Agent) -> None:
    assert agent.run("ignored", "-o", "status", f"--plug={VICTIM}") == (0, "Status: ON\n", "")


def test_a_policy_with_a_tag_condition_does_not_allow_stopping_even_a_tagged_instance(
    lab: Running, tmp_path: Path
) -> None:
    lab.call(lab.cloud.tag_instance, "vr2", {"operations": {"cluster": "web"}})
    allow(lab)
    texts = statements(group_id(lab), COMPARTMENT_ID, {"fence"}, tag="operations.cluster=web")
    lab.call(lab.cloud.iam.create_policy, COMPARTMENT_ID, "fence", "fence", texts)
    agent = Agent(lab, tmp_path)

    assert agent.run("off")[0] == 1
    assert agent.run("off", nodename="vr3", plug=ocid("instance", "vr3"))[0] == 1
    assert agent.clock.actions == []


def group_id(lab: Running) -> str:
    return next(iter(lab.cloud.iam.dynamic_groups))


def test_doctor_names_the_nodes_that_cannot_be_fenced_and_status_describes_the_fencing(agent: Agent) -> None:
    agent.configure("vr1", "vr2", "vr9")
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", "STOPPED")

    found = [f for f in doctor(agent.node.mover) if "fencing" in f.subject + f.text]

    assert [f.level for f in found] == [Level.OK, Level.WARNING, Level.FAILURE]
    assert found[2].operation == "GetInstance"
    assert agent.clock.actions == []
    assert "fencing is enabled for vr1, vr2, vr9: a node that" in agent.node.run("status")[1]


STUCK = b"""<pacemaker-result>
  <nodes><node name="vr1" unclean="false"/><node name="vr2" unclean="true"/></nodes>
  <fence_history><fence_event target="vr2" status="failed" exit-reason="it is STOPPING"/></fence_history>
</pacemaker-result>"""


def test_doctor_reports_the_failed_fencing_that_the_cluster_waits_for() -> None:
    assert [finding.text for finding in fencing_findings(ElementTree.fromstring(STUCK))] == [
        "its services stay down until it is known to be off: it is STOPPING",
    ]


def test_doctor_tests_the_permission_to_stop_a_node_and_warns_that_tags_cannot_limit_it(
    lab: Running, tmp_path: Path
) -> None:
    permit(lab, "INSTANCE_READ")
    agent = Agent(lab, tmp_path)

    found = [f for f in doctor(agent.node.mover) if f.operation == "InstanceAction"]

    assert [(f.level, f.permissions) for f in found] == [(Level.FAILURE, ("INSTANCE_POWER_ACTIONS",))] * 2
    assert "Oracle lists INSTANCE_POWER_ACTIONS among the permissions that a tag cannot limit" in found[0].text
    assert agent.clock.actions == []


def test_a_node_in_a_graceful_shutdown_is_sent_one_hard_stop(agent: Agent) -> None:
    agent.lab.call(agent.lab.cloud.set_instance_state, "vr2", "STOPPING")
    agent.clock.after(20, "vr2", "STOPPED")

    assert agent.run("off") == (0, "", "")

    assert agent.node.calls("POST", VICTIM) == 1


def test_a_node_that_is_being_stopped_itself_sends_no_hard_stop(agent: Agent) -> None:
    for name in ("vr1", "vr2"):
        agent.lab.call(agent.lab.cloud.set_instance_state, name, "STOPPING")
    agent.clock.after(5, "vr2", "STOPPED")

    assert agent.run("off")[0] == 0

    assert agent.node.calls("POST", VICTIM) == 0


def vip_ids(agent: Agent) -> list[str]:
    """Return the VIPs' OCIDs in the order in which the nodes try them for the tie-break."""
    return sorted(private_ip(agent.lab, vip).id for vip in agent.node.vips)


def fill_with_tags(agent: Agent, *ids: str) -> None:
    for private_ip_id in ids:
        tags = {f"tag{number}": "x" for number in range(10)}
        agent.lab.do(agent.lab.cloud.update_address(PRIVATE_IP, private_ip_id, {"freeform_tags": tags}))


@pytest.mark.parametrize("first_is", ["full of tags", "deleted"])
def test_the_tie_break_tag_against_mutual_fencing_is_set_on_the_first_vip_that_can_take_a_tag(
    agent: Agent, first_is: str
) -> None:
    first, second = vip_ids(agent)
    if first_is == "deleted":
        agent.lab.fault(effect="status", status=404, path=first)
    else:
        fill_with_tags(agent, first)

    assert agent.run("off") == (0, "", "")

    # One PUT sets the tie-break tag, and one removes it.
    assert agent.node.calls("PUT", second) == 2


@pytest.mark.parametrize("all_are", ["full of tags", "deleted"])
def test_fencing_logs_a_warning_if_no_vip_can_take_the_tag_that_prevents_mutual_fencing(
    agent: Agent, all_are: str
) -> None:
    if all_are == "deleted":
        agent.lab.fault(effect="status", status=404, path="privateIps/")
    else:
        fill_with_tags(agent, *vip_ids(agent))

    assert agent.run("off") == (0, "", "")

    assert sum("both nodes may switch each other off" in line for line in agent.node.log.lines) == 1


def test_doctor_warns_if_no_vip_has_room_for_the_oci_tag_that_prevents_mutual_fencing(agent: Agent) -> None:
    def warned() -> list[str]:
        return [f.text for f in doctor(agent.node.mover) if f.level is Level.WARNING and f.subject == "fencing"]

    first, second = vip_ids(agent)
    fill_with_tags(agent, first)
    assert warned() == []

    fill_with_tags(agent, second)

    (text,) = warned()
    assert "has 10 free-form tags" in text


def test_without_a_configuration_the_tenancy_is_read_from_the_instance_certificate(agent: Agent) -> None:
    agent.file.unlink()

    agent.connect()

    assert agent.node.state.read("instance")["tenancy_id"] == TENANCY_ID


@pytest.mark.parametrize(
    ("cloud", "expected"),
    [("oci", ("oci", True)), ("openstack", ("openstack", True)), ("none", ("oci", False)), (None, ("oci", False))],
)
def test_fencing_uses_the_configured_cloud_and_falls_back_to_oci(tmp_path, monkeypatch, cloud, expected):
    file, asked = tmp_path / "config.json", []
    if cloud:
        file.write_text(json.dumps({"version": 1, "cloud": cloud, "groups": {}}))
    monkeypatch.setattr("cloudvip.core.fencing.Mover", lambda: Mover(str(file)))
    for name, record in CLOUDS.items():

        def make(config, *_, name=name):
            asked.append((name, config is not None))
            return SimpleNamespace(power=None)

        monkeypatch.setitem(CLOUDS, name, record._replace(fence_driver=record.fence_driver and make))

    connect()

    assert asked == [expected]

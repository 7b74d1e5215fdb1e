# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing through the distribution's fence agents, and the module that tests the devices before they are used."""

import io
import json
import sys

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import fence_device_info
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.devices import problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.devices import fence_devices
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Level
from cloudvip.base.state import State
from cloudvip.clouds.devices import DeviceFenceDriver
from cloudvip.core.fencing import Fencing
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import AgentResource, EngineStatus
from cloudvip.engines.pacemaker import fence
from cloudvip.report.doctor.cloud import examine_devices
from cloudvip.report.doctor.node import ExaminedNode

from tests.unit.agent.fakes import FakeClock, FakeLog

pytestmark = pytest.mark.usefixtures("root")
PASSWORD = "canary = 7"
# A fake fence agent. Each machine's power state is a file beside it. Like some real agents, it prints its password.
AGENT = """#!{python} -IS
import pathlib, sys
given = dict(line.rstrip("\\n").split("=", 1) for line in sys.stdin)
if given["action"] == "metadata":
    sys.exit(print(pathlib.Path(sys.argv[0]).with_name("metadata").read_text()))
pathlib.Path(sys.argv[0]).with_name("given").write_text(" ".join(given))
machine = pathlib.Path(sys.argv[0]).with_name(given["plug"])
with machine.with_name("calls").open("a") as calls:
    print(given["action"], given["plug"], *sys.argv[1:], file=calls)
if given["password"] != {password!r} or not machine.exists():
    print("cannot log in with", given["password"], file=sys.stderr)
    sys.exit(2)
if given["action"] != "status":
    machine.write_text(given["action"])
elif machine.read_text() == "off":
    print("Status: OFF")
    sys.exit(2)
"""
METADATA = """<resource-agent><parameters>
<parameter name="plug"><content type="string"  /></parameter>
<parameter name="password"><content type="string"  /></parameter>
<parameter name="ssl-insecure" unique="0"><getopt mixed="--ssl-insecure" /><content type="boolean"  /></parameter>
<parameter name="lanplus"><content type="boolean" default="1"  /></parameter>
<parameter name="power_wait"><content type="second" default="2"  /></parameter>
<parameter name="quick"><content default="0" type="boolean"  /></parameter>
</parameters></resource-agent>"""


class Time(FakeClock):
    def uptime(self):
        return self.monotonic()

    def now(self):
        return self.monotonic()


class Rack:
    """Two nodes with their devices, as n1 sees them."""

    def __init__(self, directory):
        self.directory, self.sbin, self.clock = directory, directory / "usr/sbin", Time()
        self.sbin.mkdir(parents=True)
        (self.sbin / "fence_toy").write_text(AGENT.format(python=sys.executable, password=PASSWORD))
        (self.sbin / "fence_toy").chmod(0o755)
        (self.sbin / "metadata").write_text(METADATA)
        self.file = directory / "devices.json"
        self.configure()
        for node in ("n1", "n2"):
            (self.sbin / node).write_text("on")
        config = {"version": 1, "cloud": "none", "node": "n1", "groups": {}}
        (directory / "config.json").write_text(json.dumps({**config, "fence_agents": self.agents}))
        self.mover = Mover(
            str(directory / "config.json"), State(str(directory / "run")), log=FakeLog(), clock=self.clock
        )

    def configure(self, agent="fence_toy", password=PASSWORD, **more):
        self.agents = dict.fromkeys(("n1", "n2"), agent)
        self.devices = {
            node: {"agent": agent, "options": {"plug": node, "password": password, **more}, "secrets": [password]}
            for node in self.agents
        }
        self.file.write_text(json.dumps(self.devices))

    def connect(self):
        config = self.mover.config()
        return Fencing(self.mover, config, DeviceFenceDriver(config, self.mover.state, self.clock, str(self.file)))

    def run(self, action):
        errors, given = io.StringIO(), io.StringIO(f"action={action}\nnodename=n2\nplug=n2\n")
        return fence.main(["fence_cloudvip"], given, io.StringIO(), errors, self.connect), errors.getvalue()

    def calls(self):
        file = self.sbin / "calls"
        return file.read_text().splitlines() if file.exists() else []


@pytest.fixture
def rack(tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.clouds.devices.DIRECTORY", str(tmp_path / "usr/sbin"))
    monkeypatch.setattr("cloudvip.core.fencing._POWER_SECONDS", 60.0)
    monkeypatch.setattr(fence, "_in_pacemaker_maintenance", lambda _name="": False)
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    return Rack(tmp_path)


def test_a_fencing_reboot_confirms_that_the_peer_is_off_before_powering_it_on(rack):
    (rack.sbin / "n1").unlink()

    assert rack.run("reboot") == (0, "")

    assert rack.calls() == [f"{action} n2" for action in ("status", "off", "status", "status", "on", "status")]


def test_a_fence_agent_error_with_the_same_exit_status_as_powered_off_fails_the_fencing(rack):
    rack.configure(password="canary-wrong")

    code, said = rack.run("off")

    assert (code, set(rack.calls())) == (1, {"status n2"})
    assert "not known to be off: fence_toy: cannot log in with ..." in said
    assert "canary" not in said


def test_after_a_failed_attempt_a_node_waits_for_its_own_time_slot_to_fence(rack):
    (rack.sbin / "n2").unlink()
    assert rack.run("off")[0] == 1
    (rack.sbin / "n2").write_text("on")
    # Advance to the start of the time slot of n2.
    rack.clock.sleep((20 - rack.clock.now()) % 40)
    began = rack.clock.now()

    assert rack.run("off")[0] == 0

    assert rack.clock.now() - began >= 20


def test_the_fencing_monitor_fails_for_a_missing_fence_agent_but_not_for_a_broken_device(rack):
    (rack.sbin / "n2").unlink()
    assert rack.run("monitor")[0] == 0

    rack.configure(agent="fence_none")
    assert rack.run("monitor")[0] == 1


@pytest.mark.parametrize(
    ("has_disk", "unheard", "level"),
    [(True, (), Level.FAILURE), (False, (), Level.WARNING), (True, ("n2",), Level.WARNING)],
)
def test_a_broken_fence_device_is_a_failure_only_if_the_takeover_of_a_shared_disk_depends_on_it(
    rack, has_disk, unheard, level
):
    node = ExaminedNode(rack.mover, rack.mover.config(), Deadline(rack.clock, 60))
    agents = (AgentResource("disk", "ocf:heartbeat:Filesystem", "n2", "Started"),) if has_disk else ()
    node.engine_status = EngineStatus("pacemaker", unreachable=unheard, agents=agents)
    assert [finding.level for finding in examine_devices(node, str(rack.file))] == [Level.OK]

    (rack.sbin / "n2").unlink()

    assert [finding.level for finding in examine_devices(node, str(rack.file))] == [level]


@pytest.mark.parametrize(
    ("change", "power", "expected"),
    [
        ({"ssl_insecure": "1"}, "on", None),
        ({"password": "canary-wrong"}, "on", "n1 cannot read its power. fence_toy says: cannot log in with …"),
        ({"pass_word": "canary"}, "on", "fence_toy has no option 'pass_word' (did you mean 'password'?)"),
        ({"agent": "fence_tyo"}, "on", "usr/sbin/fence_tyo. Install its package"),
        ({}, "off", "says that its machine is off, but n2 runs"),
    ],
)
def test_the_device_test_names_the_problem_and_changes_no_power_state(rack, change, power, expected):
    rack.configure(**change)
    (rack.sbin / "n2").write_text(power)

    found = list(problems("n1", rack.agents, {"n2": fence_device_info.query(rack.devices["n2"])}))

    assert [expected in text for text in found] == ([True] if expected else [])
    assert "canary" not in "".join(found)
    assert set(rack.calls()) <= {"status n2"}


def test_masking_a_password_that_occurs_in_the_agent_s_output_does_not_hide_the_off_state(rack):
    (rack.sbin / "fence_toy").write_text(AGENT.format(python=sys.executable, password="a"))
    rack.configure(password="a")

    assert rack.run("off") == (0, "")


def from_inventory(**options):
    hostvars = {
        node: {"cloudvip_fence_device": {"agent": "fence_toy", "options": {"plug": node, **options}}}
        for node in ("n1", "n2")
    }
    return fence_devices(list(hostvars), hostvars)


def given(rack):
    return set((rack.sbin / "given").read_text().split()) - {"action", "plug", "password"}


@pytest.mark.parametrize("word", [False, 0, "no", "Off", "false"])
def test_a_disabled_flag_is_passed_to_the_fence_agent_only_if_its_default_is_on(rack, word):
    found = from_inventory(password=PASSWORD, **dict.fromkeys(("ssl_insecure", "quick", "lanplus", "power_wait"), word))
    rack.file.write_text(json.dumps(found))

    assert fence_device_info.query(found["n2"])["power"] == "on"
    in_the_proof = given(rack)
    assert rack.run("off") == (0, "")

    assert in_the_proof == given(rack) == {"lanplus", "power_wait"}


@pytest.mark.parametrize("metadata", [METADATA, ""], ids=["described", "without metadata"])
def test_disabled_flags_in_a_file_of_an_older_version_are_not_passed_to_the_agent(rack, metadata):
    (rack.sbin / "metadata").write_text(metadata)
    rack.configure(ssl_insecure="0", quick="1", power_wait="0")

    assert rack.run("off") == (0, "")

    assert given(rack) == {"quick", "power_wait"}


@pytest.mark.parametrize(("flag", "is_proved"), [("0", False), ("1", True)])
def test_an_upgrade_retests_a_fence_device_whose_boolean_option_was_formerly_misread_as_true(rack, flag, is_proved):
    rack.configure(ssl_insecure=flag)
    (rack.directory / "etc/cloudvip").mkdir(parents=True)
    rack.file.rename(rack.directory / "etc/cloudvip/fence-devices.json")

    assert fence_device_info.is_installed(from_inventory(password=PASSWORD, ssl_insecure=flag)) == is_proved

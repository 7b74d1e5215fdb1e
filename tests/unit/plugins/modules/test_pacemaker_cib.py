# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pacemaker_cib with a stand-in for the cluster's tools on the PATH."""

from __future__ import annotations

import shutil
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib
from ansible_collections.cloudvip.ha.plugins.modules import pacemaker_cib

from tests.unit.plugins.modules.conftest import Run

DATA = Path(__file__).parents[1] / "cluster"
RESOURCE = {
    "id": "cloudvip-main",
    "agent": "ocf:cloudvip:vips",
    "params": {"group": "main", "revision": "084410478403"},
    "operations": [{"name": "monitor", "interval": "5s", "attributes": {"timeout": "20s"}}],
}
# A fake of Pacemaker's tools, in which a patch is the whole new configuration. A state file named after a tool makes
# that tool fail with the file's content. Each line of the file `finds` is "TEXT:MESSAGE": crm_verify prints MESSAGE if
# the configuration contains TEXT. The script starts hundreds of times, so it imports as little as possible.
TOOL = """#!{python} -IS
import posix, sys
tool, args = sys.argv[0].rpartition("/")[2], sys.argv[1:]
posix.chdir({state!r})
there = posix.listdir()
def read(path):
    with open(path) as file:
        return file.read()
def write(path, text):
    with open(path, "w") as file:
        file.write(text)
if tool in ("crm_node", "crm_attribute"):
    import xml.etree.ElementTree as ET
with open("calls", "a") as calls:
    print(tool, *(arg.split("=")[0] for arg in args), file=calls)
if tool in there:
    sys.exit(read(tool))
if tool == "cibadmin" and args[0] == "--query":
    print(read("cib.xml"))
elif tool == "cibadmin":
    patch = sys.stdin.read() or sys.exit("Couldn't parse input from STDIN.")
    "forgetful" in there or write("cib.xml", patch)
elif tool == "crm_node":
    root = ET.fromstring(read("cib.xml"))
    nodes = root.find("configuration/nodes")
    nodes.remove(nodes.find("node[@uname='" + args[1].split("=")[1] + "']"))
    "forgetful" in there or write("cib.xml", ET.tostring(root, "unicode"))
elif tool == "crm_attribute" and args[0] == "--name=maintenance-mode":
    root = ET.fromstring(read("cib.xml"))
    pairs = root.find("configuration/crm_config/cluster_property_set")
    pairs.remove(pairs.find("nvpair[@id='" + args[1].split("=")[1] + "']"))
    write("cib.xml", ET.tostring(root, "unicode"))
elif tool == "crm_attribute":
    assert args[1:] == ["--name=maintenance", "--lifetime=reboot", "--delete"]
    root = ET.fromstring(read("cib.xml"))
    node = root.find("status/node_state[@uname='" + args[0].split("=")[1] + "']")
    node.remove(node.find("transient_attributes"))
    "forgetful" in there or write("cib.xml", ET.tostring(root, "unicode"))
elif tool == "crm_mon":
    print(read("status.xml"))
elif tool == "crm_verify" and "finds" in there:
    checked = read(args[0].split("=")[1])
    found = [line.split(":", 1) for line in read("finds").splitlines()]
    said = [text for cause, text in found if cause in checked]
    worst = "errors" if "error:" in str(said) else "warnings"
    if said:
        last = read(worst) if worst in there else "Configuration invalid (with " + worst + ")"
        print(*said, last, sep="\\n", file=sys.stderr)
        sys.exit(78)
elif tool == "crm_simulate" and args[0] == "--live-check":
    action, _, later = read("to_do").partition("\\n")
    write("to_do", later)
    print("Executing Cluster Transition:", action, sep="\\n")
elif tool == "crm_simulate" and "simulated" in there:
    print(read("simulated"))
elif tool == "crm_simulate":
    cib = read(args[0].split("=")[1])
    if "stop-all-resources" not in cib and ("symmetric-cluster" not in cib or "rsc_location" in cib):
        print("Revised Cluster Status:", "cloudvip-main (ocf:cloudvip:vips): Started vr1", sep="\\n")
elif tool == "crm_diff":
    old, new = (read(arg.split("=")[1]) for arg in args[:2])
    # The cluster writes it all the time.
    if old.partition("<status")[2] != new.partition("<status")[2]:
        sys.exit(2)
    old == new or print(new)
    sys.exit(old != new)
"""


class Cluster:
    """The state files of the fake Pacemaker tools."""

    def __init__(self, root: Path) -> None:
        self.state = root / "state"
        self.bin = root / "bin"
        self.state.mkdir()
        self.bin.mkdir()
        self.cib = self.state / "cib.xml"
        self.cib.write_text((DATA / "fresh.xml").read_text())
        # Each `crm_simulate --live-check` consumes one line of this file as its pending action.
        self.to_do = self.state / "to_do"
        self.to_do.touch()
        self.status = self.state / "status.xml"
        self.status.write_text((DATA / "status.xml").read_text())
        for tool in pacemaker_cib.TOOLS:
            path = self.bin / tool
            path.write_text(TOOL.format(python=sys.executable, state=str(self.state)))
            path.chmod(0o755)

    def breaks(self, tool: str, message: str) -> None:
        (self.state / tool).write_text(message)

    def calls(self) -> list[str]:
        log = self.state / "calls"
        found = log.read_text().splitlines() if log.exists() else []
        log.unlink(missing_ok=True)
        return found


@pytest.fixture
def cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    cluster = Cluster(tmp_path)
    monkeypatch.setenv("PATH", str(cluster.bin))
    # With Ansible's `preexec_fn`, Python would fork the whole pytest process for each call of a tool.
    start = subprocess.Popen
    monkeypatch.setattr(subprocess, "Popen", lambda argv, **options: start(argv, **{**options, "preexec_fn": None}))
    return cluster


READY = "crm_mon --one-shot --output-as"
QUERY = "cibadmin --query"
VERIFY = "crm_verify --xml-file --verbose"
DIFF = "crm_diff --original --new --no-version"
PATCH = "cibadmin --patch --xml-pipe"
LOOK = "crm_simulate --live-check --simulate"
SETTLE = "crm_resource --wait --timeout"


def push(run: Run, **options: Any) -> dict[str, Any]:
    given = {"properties": {"stonith-enabled": False}, "resources": [RESOURCE], "nodes": ["vr1", "vr2"]}
    return run(pacemaker_cib.main, **{**given, "wait_timeout": 0, **options})


def test_a_cib_change_is_validated_with_crm_verify_and_sent_as_one_patch(run: Run, cluster: Cluster) -> None:
    predicted = push(run, check=True)
    assert cluster.calls() == [QUERY, VERIFY]

    answer = push(run)

    assert predicted["changed"] is answer["changed"] is True
    assert predicted["diff"] == answer["diff"]
    assert cluster.calls() == [READY, QUERY, VERIFY, DIFF, PATCH, SETTLE, QUERY, READY]
    assert 'id="cloudvip-main"' in cluster.cib.read_text()

    again = push(run)

    assert (again["changed"], again["diff"]["before"]) == (False, again["diff"]["after"])
    assert cluster.calls() == [READY, QUERY, READY]


def test_single_quotes_in_the_cib_xml_neither_count_as_a_change_nor_prevent_one(run: Run, cluster: Cluster) -> None:
    def push_with_single_quotes() -> bool:
        cluster.cib.write_text(cluster.cib.read_text().replace('"', "'"))
        cluster.calls()
        return bool(push(run)["changed"])

    assert push_with_single_quotes() is True
    assert push_with_single_quotes() is False
    assert cluster.calls() == [READY, QUERY, READY]


def test_check_mode_assumes_an_empty_cib_if_pacemaker_is_not_installed(
    run: Run, cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pacemaker_cib, "TOOLS", ("tool-that-no-system-has",))

    answer = push(run, check=True)

    assert answer["changed"] is True
    assert answer["diff"]["before"] == ""
    assert "resource cloudvip-main" in answer["diff"]["after"]
    assert cluster.calls() == []


def test_check_mode_assumes_an_empty_cib_and_warns_if_the_cluster_is_not_running(
    run: Run, cluster: Cluster, warnings: list[str]
) -> None:
    cluster.breaks("cibadmin", "Transport endpoint is not connected")

    answer = push(run, check=True)

    assert answer["changed"] is True
    assert answer["diff"]["before"] == ""
    assert "Transport endpoint is not connected" in warnings[0]


def test_the_error_names_the_pacemaker_commands_that_are_not_installed(
    run: Run, cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pacemaker_cib, "TOOLS", (*pacemaker_cib.TOOLS, "tool-that-no-system-has"))

    assert push(run)["msg"] == "not installed: tool-that-no-system-has (package pacemaker-cli-utils)"
    assert cluster.calls() == []


def test_nothing_is_written_before_all_nodes_are_online(run: Run, cluster: Cluster) -> None:
    answer = push(run, nodes=["vr1", "vr2", "vr3"])

    assert answer["msg"] == "after 0 s: node 'vr3' is not online in the cluster"
    assert cluster.calls() == [READY]


def test_with_the_patience_option_an_offline_node_is_returned_as_awaited_instead_of_failing_the_module(
    run: Run, cluster: Cluster
) -> None:
    answer = push(run, nodes=["vr1", "vr2", "vr3"], patience=0)

    assert answer["awaited"] == ["node 'vr3' is not online in the cluster"]
    assert (answer["changed"], cluster.calls()) == (False, [READY])


def test_the_wait_goes_on_until_the_cluster_is_ready(
    run: Run, cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    good = cluster.status.read_text()
    cluster.status.write_text(good.replace('present="true"', 'present="false"'))
    pauses: list[float] = []

    def sleep(seconds: float) -> None:
        pauses.append(seconds)
        cluster.status.write_text(good)

    monkeypatch.setattr(pacemaker_cib, "time", SimpleNamespace(sleep=sleep, monotonic=time.monotonic))

    assert push(run, wait_timeout=60)["changed"] is True
    assert pauses == [pacemaker_cib.PAUSE]


def test_no_patch_is_sent_if_crm_verify_itself_fails(run: Run, cluster: Cluster) -> None:
    cluster.breaks("crm_verify", "no such library")

    assert push(run)["msg"] == "crm_verify --xml-file failed with status 1: no such library"
    assert PATCH not in cluster.calls()


OLD = "vr1:error: of an operator\n"
NEW = "cloudvip-main:warning: of the change\n"


@pytest.mark.parametrize(
    ("finds", "told"),
    [
        ("cloudvip-main:\n", []),
        (OLD, []),
        (OLD.replace("error", "warning"), []),
        (NEW, ["crm_verify: warning: of the change; Configuration invalid (with warnings)"]),
        (OLD.replace("error", "warning") + NEW, ["crm_verify: warning: of the change"]),
        (OLD + NEW, ["crm_verify: warning: of the change"]),
        # Some releases print the severity only in the last line.
        (NEW.replace("warning: ", ""), ["crm_verify: of the change; Configuration invalid (with warnings)"]),
    ],
)
def test_warnings_and_preexisting_errors_of_crm_verify_do_not_block_a_change(
    run: Run, cluster: Cluster, warnings: list[str], finds: str, told: list[str]
) -> None:
    (cluster.state / "finds").write_text(finds)

    answer = push(run)

    assert answer["changed"] is True
    assert cluster.calls() == [READY, QUERY, VERIFY, VERIFY, DIFF, PATCH, SETTLE, QUERY, READY]
    assert warnings == told


def test_a_new_warning_in_the_format_of_pacemaker_3_0_2_does_not_block_a_change(
    run: Run, cluster: Cluster, warnings: list[str]
) -> None:
    """The last line from crm_verify 3.0.2 does not contain the word "warnings"."""
    (cluster.state / "finds").write_text(NEW)
    (cluster.state / "warnings").write_text("Configuration may need attention")

    assert push(run)["changed"] is True
    assert warnings == ["crm_verify: warning: of the change; Configuration may need attention"]


@pytest.mark.parametrize("before", ["", OLD, OLD.replace("error", "warning")])
def test_a_new_error_of_crm_verify_blocks_the_change(run: Run, cluster: Cluster, before: str) -> None:
    (cluster.state / "finds").write_text(before + NEW.replace("warning", "error"))

    new = "error: of the change" + ("" if before == OLD else "; Configuration invalid (with errors)")
    assert push(run)["msg"] == f"crm_verify --xml-file failed with status 78: {new}"
    assert PATCH not in cluster.calls()


def test_an_unmanaged_resource_causes_a_warning(run: Run, cluster: Cluster, warnings: list[str]) -> None:
    push(run)
    assert warnings == []
    cluster.status.write_text(cluster.status.read_text().replace('managed="true"', 'managed="false"'))

    answer = push(run)

    assert answer["changed"] is False
    assert [text.partition(":")[0] for text in warnings] == ["resource 'cloudvip-main' is unmanaged"]


def test_renaming_a_vip_group_replaces_its_old_pacemaker_resource(run: Run, cluster: Cluster) -> None:
    push(run, purge_agent="ocf:cloudvip:vips")
    status = cluster.status.read_text()
    cluster.status.write_text(status.replace('id="cloudvip-main"', 'id="cloudvip-web"'))
    renamed = {"resources": [{**RESOURCE, "id": "cloudvip-web"}], "purge_agent": "ocf:cloudvip:vips"}

    answer = push(run, **renamed)

    assert answer["changed"] is True
    assert [p.get("id") for p in ET.fromstring(cluster.cib.read_text()).iter("primitive")] == ["cloudvip-web"]
    assert push(run, **renamed)["changed"] is False


def test_a_patch_that_has_no_effect_on_the_cib_is_an_error(run: Run, cluster: Cluster) -> None:
    (cluster.state / "forgetful").touch()

    assert "its configuration is not the wanted one" in push(run)["msg"]


def test_a_resource_that_does_not_start_is_an_error(run: Run, cluster: Cluster) -> None:
    cluster.status.write_text(cluster.status.read_text().replace('role="Started"', 'role="Stopped"'))

    answer = push(run)

    assert "resource 'cloudvip-main' is not started on exactly one node: role=Stopped" in answer["msg"]


def maintenance(cluster: Cluster, node: str, value: str = "true") -> None:
    """Set the transient node attribute `maintenance`, as the first step of an engine change does."""
    root = ET.fromstring(cluster.cib.read_text())
    states = {state.get("uname"): state for state in root.iterfind("status/node_state")}
    state = states[node] if node in states else ET.SubElement(root[-1], "node_state", {"uname": node})
    attributes = ET.SubElement(ET.SubElement(state, "transient_attributes"), "instance_attributes")
    ET.SubElement(attributes, "nvpair", {"name": "maintenance", "value": value})
    cluster.cib.write_text(ET.tostring(root, "unicode"))


ATTRIBUTE = "crm_attribute --node --name --lifetime --delete"


def test_node_maintenance_left_by_an_interrupted_engine_change_is_ended(run: Run, cluster: Cluster) -> None:
    push(run)
    for node in ("vr1", "vr2"):
        maintenance(cluster, node)
    cluster.calls()

    predicted = push(run, end_maintenance=True, check=True)
    assert cluster.calls() == [QUERY]
    answer = push(run, end_maintenance=True)

    assert answer["changed"] is True
    assert cluster.calls() == [READY, QUERY, ATTRIBUTE, ATTRIBUTE, QUERY, READY]
    assert "maintenance" not in cluster.cib.read_text()
    assert answer["diff"]["before"].startswith("node vr1 maintenance=true\nnode vr2 maintenance=true\n")
    assert (predicted["changed"], predicted["diff"]) == (True, answer["diff"])
    assert push(run, end_maintenance=True)["changed"] is False


def test_end_maintenance_takes_a_node_out_of_maintenance_before_the_cib_is_patched(run: Run, cluster: Cluster) -> None:
    maintenance(cluster, "vr2")

    answer = push(run, end_maintenance=True)

    assert answer["changed"] is True
    assert cluster.calls() == [READY, QUERY, ATTRIBUTE, QUERY, VERIFY, DIFF, PATCH, SETTLE, QUERY, READY]


@pytest.mark.parametrize(("value", "options"), [("false", {"end_maintenance": True}), ("true", {})])
def test_node_maintenance_is_changed_only_if_it_is_on_and_end_maintenance_is_set(
    run: Run, cluster: Cluster, value: str, options: dict[str, Any]
) -> None:
    push(run)
    maintenance(cluster, "vr1", value)
    cluster.calls()

    assert push(run, **options)["changed"] is False
    assert cluster.calls() == [READY, QUERY, READY]


@pytest.mark.parametrize(
    ("pair_id", "value", "is_asked", "ends"),
    [
        ("cloudvip-paused", "YES", True, True),
        ("cloudvip-paused", "YES", False, False),
        ("cloudvip-paused", "true", True, False),
        ("cloudvip-stopped", "true", True, True),
        ("operator-maintenance-mode", "true", True, False),
    ],
    ids=["ours", "not asked", "set again with pcs", "of 0.7.0", "an operator's"],
)
def test_cluster_maintenance_mode_is_ended_only_if_cloudvip_itself_has_set_it(
    run: Run, cluster: Cluster, pair_id: str, value: str, is_asked: bool, ends: bool
) -> None:
    push(run)
    end, pair = "</cluster_property_set>", f'<nvpair id="{pair_id}" name="maintenance-mode" value="{value}"/>'
    cluster.cib.write_text(cluster.cib.read_text().replace(end, pair + end))

    predicted = push(run, end_maintenance=is_asked, check=True)
    assert pair in cluster.cib.read_text()
    answer = push(run, end_maintenance=is_asked)

    assert (predicted["changed"], answer["changed"], predicted["diff"]) == (ends, ends, answer["diff"])
    assert (pair_id not in cluster.cib.read_text()) is ends


def test_maintenance_that_does_not_end_is_an_error(run: Run, cluster: Cluster) -> None:
    maintenance(cluster, "vr1")
    (cluster.state / "forgetful").touch()

    assert push(run, end_maintenance=True)["msg"] == "after 0 s: node 'vr1' is still in maintenance"


def test_purge_nodes_removes_a_departed_node_but_keeps_remote_nodes(run: Run, cluster: Cluster) -> None:
    push(run)
    # A Pacemaker Remote node is a resource of the cluster, not a Corosync member.
    remote = '<node id="far" uname="far" type="remote"/>'
    cluster.cib.write_text(cluster.cib.read_text().replace("</nodes>", f"{remote}</nodes>"))
    cluster.calls()

    assert push(run)["changed"] is False
    predicted = push(run, purge_nodes=True, check=True)
    cluster.calls()
    answer = push(run, purge_nodes=True)

    assert answer["changed"] is True
    assert cluster.calls() == [READY, QUERY, READY, "crm_node --force --remove", QUERY, READY]
    assert answer["diff"]["before"].startswith("node vr3\n")
    assert (predicted["changed"], predicted["diff"]) == (True, answer["diff"])
    known = [node.get("uname") for node in ET.fromstring(cluster.cib.read_text()).iter("node")]
    assert known == ["vr1", "vr2", "far"]
    assert push(run, purge_nodes=True)["changed"] is False


@pytest.mark.parametrize("check", [True, False])
def test_purge_nodes_keeps_an_unfenced_node_that_may_run_a_disk(run: Run, cluster: Cluster, check: bool) -> None:
    before = cluster.cib.read_text()
    status = cluster.status.read_text().replace("</nodes>", '<node name="vr3" online="false" unclean="true"/></nodes>')
    disk = '<resource id="data" resource_agent="ocf:heartbeat:Filesystem"><node name="vr3"/></resource>'
    cluster.status.write_text(status.replace("</resources>", f"{disk}</resources>"))

    answer = push(run, purge_nodes=True, check=check)

    assert "on vr1 or vr2: stonith_admin --confirm vr3" in answer["msg"]
    assert cluster.cib.read_text() == before


def test_a_resource_without_an_agent_is_refused(run: Run, cluster: Cluster) -> None:
    answer = push(run, resources=[{"id": "x"}])

    assert "agent" in answer["msg"]
    assert cluster.calls() == []


@pytest.mark.parametrize("check", [True, False])
def test_the_result_lists_the_resources_that_a_change_interrupts(run: Run, cluster: Cluster, check: bool) -> None:
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    line = "Restart    cloudvip.service.db   ( vr1 )  due to required cloudvip.service.data start"
    (cluster.state / "simulated").write_text(f"Transition Summary:\n  * {line}\n")

    answer = push(run, check=check)

    assert answer["interrupted"] == [" ".join(line.split())]


@pytest.mark.parametrize("locations", [[], [{"id": "mine", "resource": "cloudvip-main", "node": "vr1", "score": "1"}]])
def test_symmetric_cluster_false_is_refused_unless_a_location_constraint_allows_the_vips_on_a_node(
    run, cluster, locations
):
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    health = {"id": "health", "resource": "cloudvip-main", "attribute": "unhealthy", "score": "75"}
    options = {"last_choices": [health], "locations": locations, "protected_agent": RESOURCE["agent"]}

    answer = push(run, properties={"symmetric-cluster": False}, check=True, **options)

    assert answer["changed"] if locations else "cloudvip-main would stop" in answer["msg"]


def test_a_change_that_would_stop_the_vips_is_refused_if_symmetric_cluster_is_already_false(run, cluster):
    health = {"id": "health", "resource": "cloudvip-main", "attribute": "unhealthy", "score": "75"}
    push(run, properties={"symmetric-cluster": False}, last_choices=[health])
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    harmful = {"symmetric-cluster": False, "stop-all-resources": True}

    answer = push(run, properties=harmful, last_choices=[health], protected_agent=RESOURCE["agent"], check=True)

    assert "cloudvip-main would stop" in answer["msg"]


@pytest.mark.parametrize(
    "action",
    [
        "Resource action: cloudvip-main   monitor=5000 on vr1",
        "Cluster action:  clear_failcount for cloudvip-main on vr1",
        "Fencing vr2 (reboot)",
    ],
)
def test_the_wait_ends_as_soon_as_the_simulation_shows_no_pending_action(
    run: Run, cluster: Cluster, action: str
) -> None:
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    cluster.to_do.write_text(f"  * {action}\n" * 2)

    push(run, wait_timeout=60)

    assert cluster.calls()[-6:] == [PATCH, LOOK, LOOK, LOOK, QUERY, READY]


def test_a_cluster_that_stays_busy_fails_with_the_pending_actions_from_crm_resource(run: Run, cluster: Cluster) -> None:
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    cluster.to_do.write_text("  * Resource action: cloudvip-main   start on vr1\n" * 100)
    cluster.breaks("crm_resource", "Pending actions: cloudvip-main_start_0")

    assert "Pending actions: cloudvip-main_start_0" in push(run, wait_timeout=1)["msg"]


def test_the_wait_falls_back_to_crm_resource_if_the_simulation_fails(run: Run, cluster: Cluster) -> None:
    shutil.copy(cluster.bin / "crm_mon", cluster.bin / "crm_simulate")
    cluster.breaks("crm_simulate", "no connection")

    push(run, wait_timeout=60)

    assert cluster.calls()[-5:] == [PATCH, LOOK, SETTLE, QUERY, READY]


def test_the_wait_after_adding_or_removing_a_slow_service_is_extended_by_its_start_and_stop_timeouts(
    run, cluster, monkeypatch
):
    operations = [{"name": name, "interval": "0s", "attributes": {"timeout": "600s"}} for name in ("start", "stop")]
    service = {"id": "cloudvip.service.data", "agent": "ocf:heartbeat:Dummy", "operations": operations}
    waits = []

    def settle(_client, timeout):
        root = ET.parse(cluster.cib)
        waits.append((timeout, root.find(".//op[@timeout='600s']") is not None, "-INFINITY" in cluster.cib.read_text()))

    monkeypatch.setattr(pacemaker_cib.PacemakerClient, "settle", settle)
    monkeypatch.setattr(cib, "resource_problems", lambda *_: [])

    push(run, resources=[RESOURCE, service], purge_prefix="cloudvip.", wait_timeout=7)
    push(run, purge_prefix="cloudvip.", wait_timeout=7)

    # Each entry has the wait's timeout, whether the CIB has the service's timeouts, and whether the service is banned.
    assert waits == [(1207, True, False), (1207, True, True), (1207, False, False)]


def test_the_next_run_deletes_a_service_resource_that_a_failed_run_had_only_stopped(run, cluster):
    service = {"id": "cloudvip.service.data", "agent": "ocf:heartbeat:Dummy"}
    push(run, resources=[RESOURCE, service], purge_prefix="cloudvip.")
    cluster.breaks("crm_resource", "Timed out")
    assert "Timed out" in push(run, purge_prefix="cloudvip.")["msg"]
    assert "cloudvip.leaving" in cluster.cib.read_text()
    (cluster.state / "crm_resource").unlink()

    answer = push(run, purge_prefix="cloudvip.")

    assert not answer.get("failed"), answer
    assert "cloudvip." not in cluster.cib.read_text()

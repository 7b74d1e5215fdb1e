# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's commands, with a fake host and a fake daemon."""

from __future__ import annotations

import contextlib
import json
import os
from pathlib import Path
from types import SimpleNamespace

import httpx
import pytest
import typer
from typer.testing import CliRunner

from bench import __main__ as benchmark
from bench.rig import BenchError
from lab import cli, cli_drill, control, drill, host, paths, topology
from lab.cloud import pki
from lab.cloud.faults import Fault
from lab.nodes import image
from lab.probe import Target, analyse
from tests.unit.interpreter import ROOT
from tests.unit.lab.test_drill import World
from tests.unit.lab.test_probe import samples


def lab(command, status=0):
    """Run a command, and return its output as one line."""
    result = CliRunner().invoke(cli.app, command.split())
    assert result.exit_code == status, result.output
    return " ".join(result.output.replace("│", " ").split())


@pytest.fixture
def labs(monkeypatch, tmp_path):
    """A list with the status of each lab that `lab up` has started, and None for each teardown."""
    labs = []

    def start(shape, nodes, node_image, cloud):
        with contextlib.chdir("/"):
            made = topology.load(shape).with_nodes(nodes)
        status = {"topology": made.name, "digest": made.digest, "image": node_image, "cloud": cloud}
        machines = [{"name": node.name, "state": "RUNNING"} for node in made.nodes]
        labs.append({**status, "ready": True, "reshaped": False, "nodes": machines})

    def pull(reference):
        if reference != "mine:1":
            raise host.HostError(f"no image {reference}")
        return reference

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(paths, "STATE", tmp_path)
    monkeypatch.setattr(host, "missing", lambda: None)
    monkeypatch.setattr(host, "tear_down", lambda: labs.append(None))
    monkeypatch.setattr(host, "set_up", lambda *_: None)
    monkeypatch.setattr(host, "daemon_pid", lambda: 1 if labs and labs[-1] else None)
    monkeypatch.setattr(pki, "ensure", lambda *_: SimpleNamespace(ca_file=None))
    monkeypatch.setattr(image, "ensure_ssh_keys", lambda: None)
    monkeypatch.setattr(image, "pull", pull)
    monkeypatch.setattr(image, "tag", lambda source, _: source)
    monkeypatch.setattr(image, "exists", lambda _: True)
    monkeypatch.setattr(cli, "_start_daemon", start)
    monkeypatch.setattr(cli, "_wait_for_ssh", lambda *_: None)
    monkeypatch.setattr(control.Control, "raw_status", lambda _: labs[-1])
    monkeypatch.setattr(control.Control, "status", lambda _: None)
    return labs


@pytest.mark.parametrize("other", ["--image mine:1", "--release trixie", "--cloud none", "--nodes 2"])
def test_up_keeps_a_running_lab_and_refuses_another_image_cloud_or_topology(labs, other):
    lab("up")
    before = list(labs)

    assert "is up" in lab("up")
    refusal = lab(f"up {other}", status=1)

    assert labs == before
    assert "vr1, vr2, vr3" in refusal
    assert "`lab down`" in refusal


def test_up_compares_the_content_of_a_topologys_file(labs):
    text = (ROOT / "lab/topologies/pair.yml").read_text()
    for edited, status in ((text, 0), (f"# The same.\n{text}", 0), (text.replace("AD-2", "AD-3"), 1)):
        Path("mine.yml").write_text(edited)
        lab("up --topology mine.yml", status)
    assert len(labs) == 2


@pytest.mark.parametrize("has_objects", [False, True])
def test_up_replaces_a_lab_without_nodes_unless_terraform_has_built_in_it(labs, has_objects):
    lab("up --topology empty")
    labs[-1]["reshaped"] = has_objects

    lab("up", status=int(has_objects))

    assert labs[-1]["topology"] == ("empty" if has_objects else "vrouters")


@pytest.mark.usefixtures("labs")
def test_the_benchmark_refuses_to_start_in_a_running_lab(monkeypatch):
    lab("up")
    monkeypatch.setattr("subprocess.run", lambda argv, **_: pytest.fail(f"the benchmark has run {argv}"))
    program = typer.Typer()
    program.command()(benchmark.main)

    result = CliRunner().invoke(program, ["--only", "routers"])

    assert result.exit_code == 1
    assert "`lab down`" in " ".join(result.output.split())


@pytest.mark.usefixtures("labs")
def test_a_part_of_the_benchmark_finds_its_directory_in_a_fresh_clone(monkeypatch, tmp_path):
    cache = tmp_path / ".cache" / "bench"
    found = []

    def measure(_runs):
        found.append(cache.is_dir())
        raise BenchError("No lab here.")

    monkeypatch.setattr(benchmark, "CACHE", cache)
    monkeypatch.setattr(benchmark.aws, "aws", measure)

    with pytest.raises(typer.Exit):
        benchmark.main(only=benchmark.Part.AWS)

    assert found == [True]


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ("--release bookworm --image mine:1", "--release bookworm and --image mine:1"),
        ("--image none:1", "no image none:1"),
        ("--topology none.yml", "No such file or directory"),
    ],
)
def test_a_refused_lab_up_does_not_tear_down_the_running_lab(labs, options, reason):
    assert reason in lab(f"up {options}", status=1)
    assert labs == []


@pytest.fixture
def faults(monkeypatch):
    """The faults of a fake daemon."""
    faults = []

    def answer(request):
        if request.method == "POST":
            faults.append(Fault.from_json(json.loads(request.content)).to_json())
        elif request.method == "DELETE":
            faults.clear()
        return httpx.Response(200, json=faults)

    monkeypatch.setattr(cli_drill, "Control", lambda: control.Control(transport=httpx.MockTransport(answer)))
    return faults


@pytest.mark.parametrize(
    ("options", "fault"),
    [
        ("--status 429 --count 3 --node vr1", {"effect": "status", "status": 429, "count": 3, "node": "vr1"}),
        ("--latency 2s --jitter 500ms", {"effect": "latency", "latency_ms": 2000, "jitter_ms": 500}),
        ("--latency 2m --jitter 1.5", {"effect": "latency", "latency_ms": 120_000, "jitter_ms": 1500}),
        ("--effect hang --method PUT --path /vnics", {"effect": "hang", "method": "PUT", "path": "/vnics"}),
        ("--effect drop --service imds --probability 0.5", {"effect": "drop", "service": "imds", "probability": 0.5}),
    ],
)
def test_a_fault_is_added_listed_and_cleared(faults, options, fault):
    lab(f"api add {options}")
    assert json.loads(lab("api list --json")) == [Fault.from_json(fault).to_json()]
    lab("api clear")
    assert faults == []


@pytest.mark.parametrize(
    ("command", "status", "reason"),
    [
        *((f"probe --for={text}", 2, "expected a duration") for text in ("", "s", "3h", "-1s", "3slater")),
        *((f"{name} --report missing/x.html", 2, "a directory that exists") for name in ("drill kill", "campaign")),
        ("campaign --keep-going", 2, "need --engine"),
        ("campaign --engine pacemaker --play=-v", 2, "do not go with --engine"),
        *((name, 1, "the lab is not up") for name in ("drill kill", "probe", "api list", "api add --status 500")),
    ],
)
def test_a_command_with_bad_input_or_without_a_lab_says_why(monkeypatch, tmp_path, command, status, reason):
    monkeypatch.chdir(tmp_path)
    # `lab probe` would leave its handlers of SIGINT and SIGTERM in pytest.
    monkeypatch.setattr("signal.signal", lambda *_: None)
    for module in (cli_drill, cli.cli_campaign):
        monkeypatch.setattr(module, "Control", lambda: control.Control(tmp_path / "nobody.sock"))
    assert reason in lab(command, status)


@pytest.mark.usefixtures("faults")
def test_a_drill_with_the_report_option_writes_an_html_timeline(monkeypatch, tmp_path):
    world, run = World(), drill.run
    fakes = {"control": world, "exec_on": world.exec_on, "probe_of": world.probe, "clock": world}
    monkeypatch.setattr(drill, "run", lambda *arguments, **options: run(*arguments, **options | fakes))
    lab(f"drill kill --report {tmp_path}/drill.html")
    assert "The VIPs moved from vr1 to vr2" in (tmp_path / "drill.html").read_text()


def test_the_json_of_a_measurement_has_its_packet_counts_and_outages():
    data = cli_drill.measurement_to_json(Target("vip", "pod1", "c", "10.0.0.4"), analyse(samples("aa..a")))
    assert (data["name"], data["sent"], data["lost"], data["longest_outage_ms"]) == ("pod1", 5, 2, 20)
    assert [(o["lost"], o["ms"]) for o in json.loads(json.dumps(data))["outages"]] == [(2, 20)]


def test_lab_run_refuses_to_start_a_program_while_the_lab_is_down(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(cli, "Control", lambda: control.Control(tmp_path / "nobody.sock"))
    monkeypatch.setattr(os, "execvp", lambda *_: pytest.fail("the program reaches whoever has the lab's addresses"))
    result = CliRunner().invoke(cli.app, ["run", "--", "true"])
    assert result.exit_code == 1
    assert "run `lab up`" in result.stderr


def test_lab_exec_enters_the_named_lab_although_the_nodes_command_has_a_help_option(monkeypatch):
    arguments = ["--name", "other", "exec", "n1", "--", "cloudvip", "--help"]
    monkeypatch.setattr("sys.argv", ["lab", *arguments])
    entered = []

    def go(name, **_):
        entered.append(name)
        raise SystemExit

    monkeypatch.setattr(cli.network, "go", go)

    CliRunner().invoke(cli.app, arguments)

    assert entered == ["other"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The public interface of the released versions, which `released.yml` lists, is still supported.

If a test fails, keep the old name working beside the new one. Do not edit the list.
"""

from __future__ import annotations

import argparse
import importlib
import io
import json
import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

import pytest
import typer
from ansible_collections.cloudvip.ha.plugins.doc_fragments import vip_model
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.inputs import settings_of
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review, vip_problems
from cloudvip import cli as cloudvip
from cloudvip.base.state import State
from cloudvip.core import checks
from cloudvip.core.config_file import load
from cloudvip.report import history

from lab import cli as lab
from lab.cloud.testing import running
from lab.topology import Topology
from tests.json_keys import paths
from tests.unit.roles.vip_agent.emulated import Node, allow, reserve
from tests.unit.sources import parse_yaml
from tests.unit.test_documentation import NAMES, PLUGINS, below, spec
from tools import reference

ROOT = Path(__file__).parents[2]
RELEASED: dict[str, Any] = parse_yaml((Path(__file__).parent / "released.yml").read_text(encoding="utf-8"))


def inputs(options: Mapping[str, Any] | None, nested: str) -> dict[str, bool]:
    """Map the path of each option in an argument spec, and each of its choices, to whether it is required."""
    found = {}
    for path, option in below(options, nested):
        found[path] = bool(option.get("required"))
        found |= {f"{path}={choice}": False for choice in option.get("choices") or ()}
    return found


def broken(released: Mapping[str, Sequence[str]], today: Mapping[str, bool]) -> list[str]:
    """Return the incompatibilities between a release's inputs and the present ones."""
    required, optional = released.get("required", []), released.get("optional", [])
    # A required option inside a new optional one does not affect existing callers.
    parents = {"", *required, *optional}
    return [
        *(f"{name} was released and is gone" for name in (*required, *optional) if name not in today),
        *(
            f"{name} has to be given, which the release did not ask for"
            for name, needed in today.items()
            if needed and name not in required and name.rpartition(".")[0] in parents
        ),
    ]


def test_the_released_variables_are_still_read_by_a_role() -> None:
    today = reference.shared(sorted((ROOT / "roles").iterdir()))

    assert [f"{name} was released and is gone" for name in RELEASED["variables"] if name not in today] == []


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
@pytest.mark.parametrize("profile", ["fast", "balanced", "tolerant"])
def test_a_released_inventory_is_accepted(engine: str, profile: str) -> None:
    cluster = {"cluster": "vrouters", "nodes": ["vr1", "vr2"], "cloud": "oci", "fencing": "none"}

    assert vip_problems(**RELEASED["inventory"], **cluster, engine=engine, profile=profile) == []


@pytest.mark.parametrize("cluster", RELEASED["clusters"])
def test_the_cluster_settings_of_a_released_version_are_accepted(cluster):
    vips = [{"name": "shop", "address": "192.0.2.50", "prefix": 24}]

    assert vip_problems(vips, cluster="shop", nodes=["n1", "n2"], **cluster) == []


@pytest.mark.parametrize("cluster", RELEASED["later_clusters"])
def test_released_cluster_settings_with_values_per_node_are_accepted(cluster):
    nodes = {node: {**cluster, **cluster.get(node, {})} for node in ("n1", "n2")}
    hostvars = {node: {f"cloudvip_{name}": value for name, value in own.items()} for node, own in nodes.items()}
    given = {f"node_{name}": nodes["n1"].get(name, row.default) for name, row in TABLE.items()}

    assert review(cluster["vips"], settings_of(given.get, "shop", list(nodes), hostvars))["problems"] == []


@pytest.mark.parametrize(("role", "entry"), [(r, e) for r, entries in RELEASED["roles"].items() for e in entries])
def test_a_released_role_takes_the_same_inputs(role: str, entry: str) -> None:
    entries = reference.specs(ROOT / "roles" / role)

    assert entry in entries, f"the entry point {entry} of the role {role} was released and is gone"
    assert broken(RELEASED["roles"][role][entry], inputs(entries[entry].get("options"), "options")) == []


@pytest.mark.parametrize("name", RELEASED["modules"])
def test_a_released_module_takes_the_same_options(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    assert name in NAMES, f"the module {name} was released and is gone"
    assert broken(RELEASED["modules"][name], inputs(spec(name, monkeypatch)["argument_spec"], "options")) == []


@pytest.mark.parametrize("name", RELEASED["modules"])
def test_a_released_module_returns_the_same_keys(name):
    today = dict(below(parse_yaml(importlib.import_module(f"{PLUGINS}.modules.{name}").RETURN), "contains"))

    assert [key for key in RELEASED["modules"][name]["returns"] if key not in today] == []


@pytest.mark.parametrize("name", RELEASED["plugins"])
def test_a_released_plugin_still_exists(name):
    assert (ROOT / "plugins" / name).exists(), f"the plugin {name} was released and is gone"


@pytest.mark.parametrize("name", RELEASED["filters"])
def test_a_released_filter_takes_the_same_parameters(name: str) -> None:
    page = ROOT / "plugins/filter" / f"{name}.yml"
    assert page.exists(), f"the filter {name} was released and is gone"
    today = parse_yaml(page.read_text(encoding="utf-8"))["DOCUMENTATION"]
    # The filters that take the same options as vip_model share them through a fragment.
    options = today.get("options") or parse_yaml(vip_model.ModuleDocFragment.DOCUMENTATION)["options"]
    released = RELEASED["filters"][name]

    assert broken(released, inputs(options, "suboptions")) == []
    assert today["positional"].split(", ")[: len(released["positional"])] == released["positional"]


@pytest.mark.parametrize("name", RELEASED["playbooks"])
def test_a_released_playbook_still_exists(name: str) -> None:
    assert (ROOT / name).exists(), f"the playbook {name} was released and is gone"


@pytest.mark.parametrize("name", RELEASED["extra_variables"])
def test_a_released_playbook_reads_the_same_variables(name):
    files = [ROOT / "playbooks" / name, *ROOT.glob("playbooks/tasks/*.yml")]
    # Without the comments, which may name a variable that nothing reads.
    words = set(re.findall(r"\w+", str([parse_yaml(file.read_text(encoding="utf-8")) for file in files])))
    # The playbook's functions on the controller read some variables themselves.
    for file in ROOT.glob(f"plugins/plugin_utils/*/{Path(name).stem}.py"):
        words |= set(re.findall(r'"(\w+)', file.read_text(encoding="utf-8")))

    assert [variable for variable in RELEASED["extra_variables"][name] if variable not in words] == []


@pytest.mark.parametrize("line", RELEASED["commands"]["cloudvip"])
def test_a_released_command_line_of_cloudvip_still_parses(line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    parse = argparse.ArgumentParser.parse_args

    class Understood(BaseException):
        """Stops the command right after it has parsed its arguments."""

    def only_parse(*arguments: Any) -> NoReturn:
        parse(*arguments)
        raise Understood

    monkeypatch.setattr(argparse.ArgumentParser, "parse_args", only_parse)

    with pytest.raises(Understood):
        cloudvip.main(shlex.split(line), io.StringIO(), io.StringIO())


@pytest.mark.parametrize("line", RELEASED["commands"]["lab"])
def test_a_released_command_line_of_lab_still_parses(line: str) -> None:
    command: Any = typer.main.get_command(lab.app)
    _, *words = shlex.split(line)
    while hasattr(command, "commands"):
        name, *words = words
        assert name in command.commands, f"the command {name} was released and is gone"
        command = command.commands[name]

    command.make_context(command.name, words)


@pytest.fixture(scope="module")
def holder(topology: Topology, keys: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    """A node that holds the VIPs of an emulated cloud, with a fence device and a failing check, which add keys."""
    with running(topology, keys, tls=True) as cloud:
        reserve(cloud)
        allow(cloud)
        node = Node(cloud, "vr1", tmp_path_factory.mktemp("holder"))
        node.mover.durable = node.mover.state
        node.mover.claim("main", 20)
        file = node.checks_file.with_name("vr1.json")
        file.write_text(json.dumps({**json.loads(file.read_text()), "fence_agents": {"vr2": "fence_ipmilan"}}))
        failing = {"name": "no", "type": "script", "command": "/bin/false", "interval": 2, "timeout": 1}
        node.checks_file.write_text(json.dumps({"checks": [{**failing, "fall": 1, "rise": 1}]}))
        yield node


@pytest.mark.parametrize("line", RELEASED["answers"])
def test_the_json_output_still_has_the_released_keys(holder: Node, line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    for name in ("HistoryWriter", "history"):
        monkeypatch.setattr(history, name, partial(getattr(history, name), directory=str(holder.checks_file.parent)))

    _, output, _ = holder.run(*shlex.split(line.format(checks=holder.checks_file))[1:])

    today = set(paths(json.loads(output)))
    assert [f"{key} was released and is gone" for key in RELEASED["answers"][line] if key not in today] == []


def test_the_config_and_state_files_of_a_released_node_can_be_read(tmp_path: Path) -> None:
    for path, content in RELEASED["files"].items():
        (tmp_path / Path(path).name).write_text(json.dumps(content), encoding="utf-8")

    group = load(str(tmp_path / "config.json")).groups["main"]
    claim = State(str(tmp_path)).claim("main")

    assert claim is not None, "the claim of a released node cannot be read"
    assert (claim.complete, claim.revision, claim.vips) == (True, group.revision, group.vips)
    assert [check.name for check in checks.load(str(tmp_path / "checks.json"))] == ["ssh"]


def test_the_released_metrics_still_exist_and_are_documented():
    documented = (ROOT / "docs/notifications.md").read_text(encoding="utf-8")
    source = (ROOT / "roles/vip_agent/files/lib/cloudvip/report/metrics.py").read_text(encoding="utf-8")

    assert [name for name in RELEASED["metrics"] if f'"{name}"' not in source or name not in documented] == []


def test_the_released_token_metrics_still_exist(holder, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)

    _, output, _ = holder.run("metrics")

    assert [name for name in RELEASED["token_metrics"] if f"# TYPE {name} " not in output] == []


def test_the_released_alerts_still_exist():
    groups = parse_yaml((ROOT / "docs/monitoring/alerts.yml").read_text(encoding="utf-8"))["groups"]

    assert set(RELEASED["alerts"]) - {rule.get("alert") for group in groups for rule in group["rules"]} == set()


@pytest.mark.parametrize("block", RELEASED["terraform"])
def test_terraform_has_the_released_variables_and_outputs(block):
    source = "\n".join(file.read_text(encoding="utf-8") for file in ROOT.glob("terraform/oci/*.tf"))

    assert set(RELEASED["terraform"][block]) - set(re.findall(rf'^{block} "(\w+)"', source, re.MULTILINE)) == set()


def test_the_history_file_of_a_released_node_is_read_without_loss(tmp_path):
    (tmp_path / "history.json").write_text(json.dumps(RELEASED["history"]), encoding="utf-8")

    events = history.history(str(tmp_path))

    assert events == RELEASED["history"]["events"]
    assert len(history.table(events).splitlines()) == 2

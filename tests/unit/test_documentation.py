# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of every module, filter and role is complete and matches its real arguments."""

from __future__ import annotations

import importlib
import inspect
import json
import re
import subprocess
from collections.abc import Iterator, Mapping
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.filter import cluster

from tests.unit.interpreter import ENVIRONMENT, ROOT, interpreter
from tests.unit.sources import parse_yaml
from tools.action_pages import ACTIONS

pytestmark = pytest.mark.ansible

PLUGINS = "ansible_collections.cloudvip.ha.plugins"
NAMES = sorted(p.stem for p in ROOT.glob("plugins/modules/[a-z]*.py") if p.stem not in ACTIONS)
FILTERS = cluster.FilterModule().filters()
ROLES = sorted(p.name for p in ROOT.glob("roles/*"))

# The sections that every documentation must have.
PARTS = ("short_description", "description", "author", "version_added")
# The option names that ansible-test regards as secrets.
SECRET = re.compile(r"pass(?!ive)|secret|token|cryptkey")


def ansible_doc(kind: str, names: list[str]) -> dict[str, Any]:
    """Return the JSON output of ansible-doc for each named plugin, with the fragments merged in."""
    command = ["ansible-doc", "--json", f"--type={kind}", *(f"cloudvip.ha.{name}" for name in names)]
    done = subprocess.run(
        [interpreter()],
        input=f"from ansible.cli.doc import main\n\nmain({command})\n",
        env=ENVIRONMENT,
        cwd="/",
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert "Building documentation" not in done.stderr
    found: dict[str, Any] = json.loads(done.stdout)
    return {name: found[f"cloudvip.ha.{name}"] for name in names}


@pytest.fixture(scope="module")
def documented() -> dict[str, Any]:
    return ansible_doc("module", NAMES)


@pytest.fixture(scope="module")
def documented_filters() -> dict[str, Any]:
    return ansible_doc("filter", list(FILTERS))


@pytest.fixture(scope="module")
def documented_roles() -> dict[str, Any]:
    return ansible_doc("role", ROLES)


class _SpecTaken(BaseException):
    """Ends main() where the module would begin to run."""


def spec(name: str, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """The arguments that a module gives to AnsibleModule."""
    taken: dict[str, Any] = {}

    def take(_self: AnsibleModule, argument_spec: dict[str, Any], **others: Any) -> None:
        taken.update(others, argument_spec=argument_spec)
        raise _SpecTaken

    monkeypatch.setattr(AnsibleModule, "__init__", take)
    with pytest.raises(_SpecTaken):
        importlib.import_module(f"{PLUGINS}.modules.{name}").main()
    return taken


def below(options: Mapping[str, Any] | None, nested: str, prefix: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the dotted path and the definition of every option, including nested ones."""
    for name, option in (options or {}).items():
        yield f"{prefix}{name}", option
        yield from below(option.get(nested), nested, f"{prefix}{name}.")


def flat(options: Mapping[str, Any], nested: str) -> dict[str, dict[str, Any]]:
    """Return, for each option, the attributes that both the argument spec and the documentation have."""
    return {
        path: {
            "type": option.get("type", "str"),
            "elements": option.get("elements"),
            "required": option.get("required", False),
            "default": option.get("default"),
            "choices": list(option.get("choices") or ()),
            "aliases": sorted(option.get("aliases") or ()),
        }
        for path, option in below(options, nested)
    }


def prose(description: str | list[str]) -> str:
    return description if isinstance(description, str) else "\n".join(description)


def default(value: object) -> object:
    """Normalize a filter's default for a comparison: an empty container becomes None, and a tuple a list."""
    return None if value in ((), [], {}) else list(value) if isinstance(value, tuple) else value


def described(options: Mapping[str, Any] | None, nested: str) -> bool:
    return all(prose(option.get("description", "")).strip() for _, option in below(options, nested))


@pytest.mark.parametrize("name", NAMES)
def test_a_module_s_options_match_its_documentation(
    name: str, documented: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    options = flat(documented[name]["doc"].get("options", {}), "suboptions")

    assert flat(spec(name, monkeypatch)["argument_spec"], "options") == options


@pytest.mark.parametrize("name", NAMES)
def test_no_secret_is_logged(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    options = dict(below(spec(name, monkeypatch)["argument_spec"], "options"))

    assert all("no_log" in option for path, option in options.items() if SECRET.search(path))


@pytest.mark.parametrize("name", NAMES)
def test_check_mode_is_supported_as_documented(
    name: str, documented: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    support = documented[name]["doc"]["attributes"]["check_mode"]["support"]

    assert (support == "full") == spec(name, monkeypatch).get("supports_check_mode", False)


@pytest.mark.parametrize("name", NAMES)
def test_the_documentation_of_a_module_is_complete(name: str, documented: dict[str, Any]) -> None:
    found = documented[name]

    assert not [part for part in (*PARTS, "attributes") if not found["doc"].get(part)]
    assert described(found["doc"].get("options"), "suboptions")
    assert found["doc"]["attributes"].keys() >= {"check_mode", "diff_mode"}
    assert all(value.keys() >= {"description", "support"} for value in found["doc"]["attributes"].values())
    assert found["return"]
    assert all(value.keys() >= {"description", "returned", "type"} for value in found["return"].values())
    assert described(found["return"], "contains")


@pytest.mark.parametrize("name", NAMES)
def test_the_examples_use_options_that_exist(name: str, documented: dict[str, Any]) -> None:
    options = set(documented[name]["doc"].get("options", {}))
    tasks = [task for task in parse_yaml(documented[name]["examples"]) if f"cloudvip.ha.{name}" in task]

    assert tasks
    assert all(set(task[f"cloudvip.ha.{name}"] or {}) <= options for task in tasks)


def test_each_cloud_has_one_action_group_with_all_its_modules(documented: dict[str, Any]) -> None:
    groups = parse_yaml((ROOT / "meta/runtime.yml").read_text())["action_groups"]
    membership = {n: documented[n]["doc"]["attributes"].get("action_group", {}).get("membership") for n in NAMES}

    assert groups == {cloud: [n for n in NAMES if n.startswith(f"{cloud}_")] for cloud in ("aws", "oci", "openstack")}
    assert membership == {n: next(([f"cloudvip.ha.{c}"] for c in groups if n in groups[c]), None) for n in NAMES}


@pytest.mark.parametrize("name", FILTERS)
def test_the_documentation_of_a_filter_is_complete(name: str, documented_filters: dict[str, Any]) -> None:
    found = documented_filters[name]

    assert not [part for part in (*PARTS, "options") if not found["doc"].get(part)]
    assert described(found["doc"]["options"], "suboptions")
    assert f"cloudvip.ha.{name}" in found["examples"]
    assert parse_yaml(found["examples"])
    assert found["return"]["_value"].keys() >= {"description", "type"}


@pytest.mark.parametrize("name", FILTERS)
def test_a_filter_s_parameters_match_its_documentation(name: str, documented_filters: dict[str, Any]) -> None:
    # Jinja itself passes the context.
    _, *parameters = (p for p in inspect.signature(FILTERS[name]).parameters.values() if p.name != "context")
    options = dict(documented_filters[name]["doc"]["options"])
    options.pop("_input")
    if any(parameter.kind is parameter.VAR_KEYWORD for parameter in parameters):
        # The filter passes its keyword arguments to a function that rejects unknown ones.
        with pytest.raises(TypeError, match="unexpected keyword argument 'unknown'"):
            FILTERS[name](None, unknown=None, **dict.fromkeys(options))
        return

    assert {p.name: p.default is p.empty for p in parameters} == {
        n: option.get("required", False) for n, option in options.items()
    }
    assert {p.name: default(p.default) for p in parameters if p.default is not p.empty} == {
        n: default(option.get("default")) for n, option in options.items() if not option.get("required")
    }


@pytest.mark.parametrize("name", ROLES)
def test_the_documentation_of_a_role_is_complete(name: str, documented_roles: dict[str, Any]) -> None:
    entries = documented_roles[name]["entry_points"]

    assert "main" in entries
    for entry in entries.values():
        assert not [part for part in PARTS if not entry.get(part)]
        assert described(entry.get("options"), "options")


def test_ansible_doc_shows_each_action_with_its_options():
    pages = ansible_doc("module", ACTIONS)

    assert [name for name in ACTIONS if not pages[name]["doc"]["options"] or name not in pages[name]["examples"]] == []


def test_the_changelog_can_be_read_and_searched_in_a_terminal():
    lines = (ROOT / "CHANGELOG.md").read_text().splitlines()

    assert [line for line in lines if len(line) > 120 or re.search(r"\\|</?[a-z]+[ >]|&#?\w+;", line)] == []


def test_each_release_after_the_first_begins_with_its_upgrade_steps():
    releases = re.findall(r"(?m)^## (\S+).*\n\n(.*)", (ROOT / "CHANGELOG.md").read_text())

    assert parse_yaml((ROOT / "galaxy.yml").read_text())["version"] in dict(releases)
    assert [version for version, line in releases if not line.startswith("| If you have |")] == ["0.1.0"]


@pytest.mark.parametrize("file", ["pyproject.toml", "README.md", "agent/cloudvip/__init__.py"])
def test_version_numbers_in_other_files_match_galaxy_yml(file):
    named = re.findall(r'(?im)(?:^version = "|describe version )(\d+\.\d+\.\d+)', (ROOT / file).read_text())

    assert named == [parse_yaml((ROOT / "galaxy.yml").read_text())["version"]]

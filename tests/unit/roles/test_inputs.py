# SPDX-License-Identifier: GPL-3.0-or-later
"""Each role's inputs agree between its argument specs, defaults, README and tasks."""

from __future__ import annotations

import inspect
import itertools
import re
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.settings import CHOICES
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import PLANNERS, RolePlanner
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.refusals import entry_points
from jinja2 import Environment, StrictUndefined, TemplateError, nodes
from jinja2.nativetypes import NativeEnvironment

from tests.unit.sources import parse_yaml

ROOT = Path(__file__).parents[3]
ROLES = sorted(p.name for p in ROOT.glob("roles/*"))
# The keywords whose values Ansible evaluates as Jinja without braces.
CONDITIONS = ("when", "until", "changed_when", "failed_when", "that")


def load(path: Path) -> Any:
    return parse_yaml(path.read_text(encoding="utf-8"))


@cache
def specs(role: str) -> dict[str, dict[str, Any]]:
    """The inputs of each entry point."""
    found = load(ROOT / "roles" / role / "meta/argument_specs.yml")["argument_specs"]
    return {entry: spec.get("options", {}) for entry, spec in found.items()}


@cache
def defaults(role: str) -> dict[str, Any]:
    found: dict[str, Any] = load(ROOT / "roles" / role / "defaults/main.yml")
    return found


ENTRIES = [(role, entry) for role in ROLES for entry in specs(role)]


def inputs(role: str) -> dict[str, Any]:
    return {name: option for options in specs(role).values() for name, option in options.items()}


def commented(role: str) -> set[str]:
    """Return the inputs that have no default, and appear in the defaults file only as comments."""
    text = (ROOT / "roles" / role / "defaults/main.yml").read_text(encoding="utf-8")
    return set(re.findall(rf"^# ({role}_\w+):", text, re.MULTILINE))


def rendered(role: str, name: str) -> Any:
    """Render a default for an inventory that sets nothing. Returns None if the default needs other variables."""
    literals = {n: v for n, v in defaults(role).items() if not isinstance(v, str) or "{{" not in v}
    if name in literals:
        return literals[name]
    try:
        value = NativeEnvironment(undefined=StrictUndefined).from_string(defaults(role)[name]).render(literals)
    except TemplateError:
        return None
    return None if isinstance(value, StrictUndefined) else value


def templates(value: Any, key: str = "") -> Iterator[str]:
    """Every text of a YAML value that Ansible evaluates."""
    if isinstance(value, dict):
        for name, item in value.items():
            yield from templates(item, name)
    elif isinstance(value, list):
        for item in value:
            yield from templates(item, key)
    elif isinstance(value, str):
        yield f"{{{{ {value} }}}}" if key in CONDITIONS and "{{" not in value else value


@cache
def parsed(text: str) -> nodes.Template:
    # Backslashes are doubled as Ansible does it.
    return Environment().parse(text.replace("\\", "\\\\"))


@cache
def published(role: str) -> set[str]:
    """Return the names of the facts and registered results that the role sets."""

    def facts(value: Any) -> Iterator[str]:
        for item in value if isinstance(value, list) else value.values() if isinstance(value, dict) else ():
            yield from facts(item)
        if isinstance(value, dict):
            yield from value.get("ansible.builtin.set_fact", {})
            if "register" in value:
                yield value["register"]

    return {name for path in (ROOT / "roles" / role / "tasks").iterdir() for name in facts(load(path))}


def used(role: str, entry: str, *, optional: bool) -> set[str]:
    """Return the inputs that an entry point evaluates, in its tasks and templates or through other variables.

    An input is optional if it is read only through the filter `default`.
    """
    folder = ROOT / "roles" / role
    variables: dict[str, list[Any]] = {}
    for path in [*folder.glob("vars/*.yml"), folder / "defaults/main.yml"]:
        for name, value in load(path).items():
            variables.setdefault(name, []).append(value)
    handlers = {task["name"]: task for path in folder.glob("handlers/main.yml") for task in load(path)}
    seen: set[str | Path] = set()
    queue: list[str | Path] = [folder / "tasks" / f"{entry}.yml"]
    if optional and entry == "main" and role in PLANNERS:
        for kind, name in re.findall(
            r'(input|internal)\("(\w+)"', inspect.getsource(PLANNERS[role]) + inspect.getsource(RolePlanner)
        ):
            queue.append(f"{role}_{name}" if kind == "input" else f"__{role}_{name}")
    while queue:
        item = queue.pop()
        if item in seen:
            continue
        seen.add(item)
        if isinstance(item, str):
            texts = list(templates(handlers.get(item, variables.get(item, []))))
        elif item.suffix == ".j2":
            texts = [item.read_text(encoding="utf-8")]
        else:
            texts = list(templates(load(item)))
            for name in re.findall(r'(?:import|include)_tasks: "?(.+\.yml)', item.read_text(encoding="utf-8")):
                queue += folder.glob("tasks/" + re.sub(r"{{.*?}}", "*", name))
        for text in texts:
            tree = parsed(text)
            defaulted = {id(node.node) for node in tree.find_all(nodes.Filter) if node.name == "default"}
            queue += {node.name for node in tree.find_all(nodes.Name) if optional or id(node) not in defaulted}
            for name in re.findall(r"[\w.-]+\.j2", text):
                queue += folder.glob("templates/" + re.sub(r"^(?=\.)", "*", name))
            queue += re.findall(r"lookup\('ansible.builtin.vars', '(\w+)'\)", text)
            queue += {text} & set(handlers)
    return {name for name in seen if isinstance(name, str) and name.startswith(f"{role}_")} - published(role)


@pytest.mark.parametrize("role", ROLES)
def test_every_input_is_in_the_specs_and_in_the_defaults(role: str) -> None:
    required = {name for name, option in inputs(role).items() if option.get("required")}

    assert set(defaults(role)) | required == set(inputs(role))
    assert commented(role) == required
    assert not required & set(defaults(role))


@pytest.mark.parametrize("role", ROLES)
def test_the_role_defaults_match_the_argument_specs(role: str) -> None:
    assert {name: rendered(role, name) for name in defaults(role)} == {
        name: inputs(role)[name].get("default") for name in defaults(role)
    }


@pytest.mark.parametrize("role", ROLES)
def test_a_role_variable_has_the_same_argument_spec_at_all_entry_points(role: str) -> None:
    assert all(option == inputs(role)[name] for options in specs(role).values() for name, option in options.items())


@pytest.mark.parametrize(("role", "entry"), ENTRIES)
def test_an_entry_point_declares_every_input_that_it_uses(role: str, entry: str) -> None:
    """Optional inputs may be omitted: Ansible evaluates every declared input, and not every caller can supply it."""
    assert used(role, entry, optional=False) <= set(specs(role)[entry])


def test_every_input_is_used() -> None:
    """An input is used by a task, a template, an action that reads it by name, or a row of the settings table."""
    python = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("plugins/**/*.py"))
    read = {*re.findall(r'(?:inputs|variable)\("(\w+)"\)', python), *(f"node_{name}" for name in TABLE)}

    for role in ROLES:
        assert set(inputs(role)) <= read.union(*(used(role, entry, optional=True) for entry in specs(role)))


@pytest.mark.parametrize("role", ROLES)
def test_every_boolean_input_is_read_through_the_bool_filter(role: str) -> None:
    """Extra variables and INI inventories give the string `false`, which is true without the filter."""
    switches = {name for name, option in inputs(role).items() if option["type"] == "bool"}
    for path in (ROOT / "roles" / role / "tasks").iterdir():
        for text in templates(load(path)):
            tree = parsed(text)
            used = [node for node in tree.find_all(nodes.Name) if node.name in switches]
            converted = {id(node.node) for node in tree.find_all(nodes.Filter) if node.name == "bool"}
            assert {id(node) for node in used} <= converted, f"{path.name}: {text}"


def meant(name: str, entry: str) -> Iterable[str]:
    """Return the roles that a role name in a playbook can mean. It may be a template for the cloud or the engine."""
    if name.isidentifier():
        return [name]
    if "preflight_entry" in name:
        return []
    if "engine" in name:
        return CHOICES["engine"]
    flag = {
        "pods": "pods",
        "removable": "checks_removal",
        "members": "checks_removal",
        "routes": "routes_addresses",
        "assumptions": "tries_assumptions",
    }.get(entry, "role")
    return [cloud.role for cloud in CLOUDS.values() if cloud.role and getattr(cloud, flag)]


def test_every_included_entry_point_has_an_argument_spec() -> None:
    played = {
        (role, entry or "main")
        for path in [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
        for name, entry in re.findall(
            r"name: cloudvip\.ha\.(\w+|\{\{.+\}\})\n(?: +tasks_from: (\w+)$)?",
            path.read_text(encoding="utf-8"),
            re.MULTILINE,
        )
        for role in meant(name, entry)
    }

    for cloud, engine in itertools.product(CLOUDS, ENGINES):
        model = {"cloud": cloud, "engine": engine, "addresses": {"a": ""}, "checks": [{}], "fence_agents": {}}
        played.update((each["role"], each["entry"]) for each in entry_points(model, {}))

    assert {("oci", "main"), ("oci", "pods"), ("oci", "permissions")} <= played
    assert played <= set(ENTRIES)


@pytest.mark.parametrize("role", ROLES)
def test_the_example_of_the_readme_uses_inputs_that_exist(role: str) -> None:
    readme = (ROOT / "roles" / role / "README.md").read_text(encoding="utf-8")
    (example,) = re.findall(r"^## Example\n.*?```yaml\n(.*?)```", readme, re.MULTILINE | re.DOTALL)

    assert re.search(rf"cloudvip\.ha\.({role}|site)\b", example)
    assert set(re.findall(rf"\b{role}_\w+(?=:)", example)) <= set(inputs(role))


@pytest.mark.parametrize("role", ["pacemaker", "keepalived"])
def test_the_pacemaker_and_keepalived_roles_get_the_timing_profile_s_name_in_lower_case(role: str) -> None:
    """The inventory may spell the profile in upper case."""
    profile = NativeEnvironment(undefined=StrictUndefined).from_string(defaults(role)[f"{role}_profile"])

    assert profile.render({f"{role}_model": {"profile": "fast"}, "cloudvip_profile": "FAST"}) == "fast"

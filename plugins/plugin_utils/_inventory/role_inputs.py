# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate the roles' input variables against their argument specs, before any role changes anything."""

from __future__ import annotations

import contextlib
import itertools
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.module_utils.common.yaml import yaml_load
from jinja2 import Undefined, UndefinedError

from .._base.paths import ROLES
from .._base.problems import Problems, expected_choice
from . import timers

_EXPECTED = {
    "bool": "true or false",
    "dict": "a mapping",
    "float": "a number",
    "int": "a whole number",
    "list": "a list",
}


def role_input_problems(
    context: Any, nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], roles: Iterable[str]
) -> list[str]:
    """Return an error for each role input that the inventory or the play sets to an unusable value."""
    roles = list(roles)
    # Check the task's context too: only it has the variables of a playbook that imports ours.
    given = [*(hostvars[node] for node in nodes), context]
    found = problems(given, roles, failure=AnsibleError)
    for role, variables in itertools.product(roles, given):
        inputs = {}
        for name in timers.names(role):
            # Skip an input that cannot be evaluated: its default may need facts that are not gathered yet.
            with contextlib.suppress(AnsibleError, UndefinedError):
                value = variables.get(name)
                inputs[name] = None if isinstance(value, Undefined) else value
        found += timers.problems(role, nodes, inputs)
    return list(dict.fromkeys(found))


def problems(given: Sequence[Mapping[str, Any]], roles: Iterable[str], failure: type[Exception]) -> list[str]:
    """Return an error for each role input that violates its argument spec.

    :param given: the variables of each node, and those of the play
    :param roles: the roles that the cluster uses; a variable with another role's prefix may be unrelated to cloudvip
    :param failure: the exception that Ansible raises for a variable that it cannot evaluate yet
    """
    found = Problems()
    # Any value fits the type `raw`, and evaluating thousands of networks takes a second.
    typed = {name: option for name, option in declared_inputs(roles).items() if option.get("type") != "raw"}
    for name, option in typed.items():
        for variables in given:
            try:
                value = variables.get(name)
                shape = _shape(value)
            except (failure, UndefinedError):
                continue
            if not _is_valid(name, option, shape):
                found.add(_source(name, value, variables), value, _expectation(option, value))
    return found.messages


def _source(name: str, value: object, variables: Mapping[str, Any]) -> str:
    """Return the variable to name in an error: the role input, or the cloudvip_* variable that it defaults to."""
    shared = re.sub(r"^(vip_agent|[a-z]+)_", "cloudvip_", name)
    return shared if variables.get(shared) == value else name


def declared_inputs(roles: Iterable[str]) -> dict[str, dict[str, Any]]:
    """Return the argument specs of all inputs of these roles, by name. Skips unknown roles (a misspelt engine)."""
    paths = [path for role in roles if (path := ROLES / role / "meta" / "argument_specs.yml").exists()]
    specs = [yaml_load(path.read_text(encoding="utf-8"))["argument_specs"] for path in paths]
    return {
        name: option
        for entries in specs
        for entry in entries.values()
        for name, option in entry.get("options", {}).items()
    }


def _shape(value: object) -> object:
    """Return the value with its mappings emptied, or the validator would copy them with all of Ansible's variables."""
    if isinstance(value, Mapping):
        return {}
    return [_shape(entry) for entry in value] if isinstance(value, list) else value


def _is_valid(name: str, option: Mapping[str, Any], value: object) -> bool:
    # Skip a value that depends on an undefined variable: it is Undefined, or before ansible-core 2.19 the raw template.
    unknown = isinstance(value, Undefined) or (isinstance(value, str) and "{{" in value)
    if value is None or unknown:
        return True
    form = {key: option[key] for key in ("type", "elements", "choices") if key in option}
    return not ArgumentSpecValidator({name: form}).validate({name: value}).error_messages


def _expectation(option: Mapping[str, Any], value: object) -> str:
    if "choices" in option:
        return expected_choice(value, option["choices"])
    expected = _EXPECTED.get(option["type"], "a text")
    return f"{expected}, each entry {_EXPECTED.get(option['elements'], 'a text')}" if "elements" in option else expected

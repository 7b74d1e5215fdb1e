# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks and the functions that they call."""

from types import SimpleNamespace

import pytest
from ansible.module_utils.common.parameters import DEFAULT_TYPE_VALIDATORS

from tests.unit.interpreter import ROOT
from tests.unit.plugins.action.acting import action
from tests.unit.sources import parse_yaml


def calls(value, name):
    if isinstance(value, dict) and name in value:
        yield value[name]
    elif isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from calls(each, name)


@pytest.mark.parametrize("name", ["operation", "role_step"])
def test_each_step_is_called_and_only_with_its_parameters(name, monkeypatch):
    files = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    found = list(calls([parse_yaml(path.read_text()) for path in files], f"cloudvip.ha.{name}"))
    made = action(name, monkeypatch, None)

    assert {call["step"] for call in found} == {step.__name__ for step in made.steps}
    for call in found:
        vars(made).update(_task=SimpleNamespace(args=call))
        spec = made.spec()
        assert {key for key, option in spec.items() if option["required"]} <= set(call) <= set(spec)
        assert {option.get("type", "str") for option in spec.values()} <= set(DEFAULT_TYPE_VALIDATORS)

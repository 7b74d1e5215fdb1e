# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks and the functions that they call."""

import re
from collections import Counter

import pytest
from ansible.module_utils.common.parameters import DEFAULT_TYPE_VALIDATORS
from ansible_collections.cloudvip.ha.plugins.action.call import FILES, FUNCTIONS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.action import argument_spec

from tests.unit.interpreter import ROOT
from tests.unit.sources import parse_yaml

pytestmark = pytest.mark.ansible
TASKS = [parse_yaml(path.read_text()) for path in (*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml"))]


def values_of(key, value=TASKS):
    if isinstance(value, dict) and key in value:
        yield value[key]
    elif isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from values_of(key, each)


def calls():
    """Yield the function and the argument names of each call. call_cloud.yml gets the function in a variable."""
    for call in values_of("cloudvip.ha.call"):
        variable = re.fullmatch(r"{{ (\w+) }}", call["function"])
        for name in values_of(variable[1]) if variable else [call["function"]]:
            yield name, set(call) - {"function", "runs"}


def test_each_function_of_the_call_action_is_used_by_a_task_whose_arguments_match_its_signature():
    assert {name for name, _ in calls()} == set(FUNCTIONS)
    for name, arguments in calls():
        spec = argument_spec(FUNCTIONS[name])
        assert {key for key, option in spec.items() if option["required"]} <= arguments <= set(spec), name
        types = {option.get(key, "str") for option in spec.values() for key in ("type", "elements")}
        assert types <= set(DEFAULT_TYPE_VALIDATORS), name


def test_the_name_of_each_callable_function_is_defined_only_once_in_plugin_utils():
    sources = "".join(path.read_text() for path in ROOT.glob("plugins/plugin_utils/**/*.py"))
    definitions = Counter(re.findall(r"def (\w+)\(", sources))

    assert [each.__name__ for file in FILES for each in file.FUNCTIONS if definitions[each.__name__] != 1] == []

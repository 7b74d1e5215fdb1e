# SPDX-License-Identifier: GPL-3.0-or-later
"""A new input of the agent or an engine needs a wrong value, which the lab tries on a running cluster."""

import pytest
import yaml

from tests.unit.interpreter import ROOT
from tests.wrong_inputs import HARMLESS, REFUSED, WRONG, WRONG_WITH_SCRIPT


@pytest.mark.parametrize("role", ["vip_agent", "pacemaker", "keepalived"])
def test_every_free_form_role_variable_has_an_invalid_value_among_the_test_cases(role):
    """test_role_inputs.py tests the refusal of types, choices and ranges."""
    specs = yaml.safe_load((ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())["argument_specs"]
    options = {name: option for spec in specs.values() for name, option in spec.get("options", {}).items()}
    unlimited = {
        name
        for name in yaml.safe_load((ROOT / f"roles/{role}/defaults/main.yml").read_text())
        if options[name]["type"] not in ("bool", "int", "float") and "choices" not in options[name]
    }

    assert (
        unlimited - set(HARMLESS) - {name for name, _value, _message in (*REFUSED, *WRONG, *WRONG_WITH_SCRIPT)} == set()
    )

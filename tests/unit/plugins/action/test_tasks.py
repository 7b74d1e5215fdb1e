# SPDX-License-Identifier: GPL-3.0-or-later
"""The tasks of the roles and playbooks, and the options of the actions that they use."""

import pytest
from ansible.module_utils.common.parameters import DEFAULT_TYPE_VALIDATORS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.action import argument_spec

from tools import action_pages

pytestmark = pytest.mark.ansible
USES = [(name, task[f"cloudvip.ha.{name}"]) for name, task in action_pages.tasks()]


def test_the_options_of_each_task_match_the_signature_of_its_step():
    for name, options in USES:
        spec = argument_spec(action_pages.functions(name)[options.get("step", "")])
        required = {key for key, option in spec.items() if option["required"]}
        types = {option.get(key, "str") for option in spec.values() for key in ("type", "elements")}

        assert required <= set(options) - {"step"} <= set(spec), (name, options)
        assert types <= set(DEFAULT_TYPE_VALIDATORS), name


def test_a_task_uses_each_step():
    """The clouds share their steps, and not every cloud needs all of them."""

    def subject(name):
        return "cloud" if name.endswith("_objects") else name

    steps = {(subject(name), step) for name in action_pages.ACTIONS for step in action_pages.functions(name)}

    assert steps == {(subject(name), options.get("step", "")) for name, options in USES}

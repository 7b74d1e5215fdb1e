# SPDX-License-Identifier: GPL-3.0-or-later
"""A wrong input of a single role is found before any role changes something."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.role_inputs import role_input_problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.settings import SWITCHES

from tests.integration.playing import play
from tests.unit.interpreter import ROOT
from tests.wrong_inputs import REFUSED

pytestmark = pytest.mark.ansible
ROLES = ["firewall", "vip_agent", "pacemaker", "oci"]
VALIDATE = """
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.action import Action
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.role_inputs import role_input_problems
class ActionModule(Action):
    def act(self):
        return {"problems": role_input_problems(self.values, ["a"], self.hostvars, ["pacemaker"])}
"""


def problems(**variables: Any) -> list[str]:
    return role_input_problems({}, ["a", "b"], {"a": {"ansible_host": "a"}, "b": variables}, ROLES)


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        (
            "firewall_provider",
            "firewald",
            "'firewald': expected auto or firewalld or nftables or iptables or ufw or none",
        ),
        ("firewall_provider", "firewald", "(did you mean 'firewalld'?)"),
        ("pacemaker_token", "2s", "'2s': expected a whole number"),
        ("pacemaker_properties", "x", "'x': expected a mapping"),
        ("vip_agent_metrics", "perhaps", "'perhaps': expected true or false"),
    ],
)
def test_a_value_that_a_role_cannot_use_is_named_with_what_it_expects(name: str, value: object, expected: str) -> None:
    (found,) = problems(**{name: value})

    assert found.startswith(f"{name} = ")
    assert expected in found


@pytest.mark.parametrize(
    "variables",
    [
        {},
        {"pacemaker_token": "2000", "vip_agent_metrics": "yes", "pacemaker_properties": {"a": 1}},
        {"pacemaker_dc_deadtime": None, "firewall_pcs": "False"},
        {
            "pacemaker_of_somebody_else": object(),
            "keepalived_startup_delay": "of a role that the cluster does not need",
        },
    ],
)
def test_values_that_the_roles_can_convert_and_unrelated_variables_are_accepted(variables: dict[str, Any]) -> None:
    assert problems(**variables) == []


def test_the_validation_makes_no_deep_copy_of_a_value() -> None:
    """Ansible's containers refer to the variables of all hosts, so a deep copy would copy them all."""

    class Linked(dict[str, Any]):
        def __deepcopy__(self, _memo: object) -> None:
            pytest.fail("copied")

    assert problems(pacemaker_properties=Linked(a=1), vip_agent_notify=[Linked(a=1)]) == []


def test_a_role_variable_that_cannot_be_evaluated_before_the_run_is_not_refused(tmp_path: Path) -> None:
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/validate.py").write_text(VALIDATE)
    expected = "found.problems == ['pacemaker_token = \\'2s\\': expected a whole number']"
    tasks = [{"validate": {}, "register": "found"}, {"ansible.builtin.assert": {"that": expected}}]
    later = {
        "pacemaker_wait_timeout": "{{ not_known_yet.seconds }}",
        "pacemaker_dc_deadtime": "{{ lookup('ansible.builtin.file', '/not/there/yet') | int }}",
        "pacemaker_token": "{{ 2 }}s",
    }

    played = play(tmp_path, [{"hosts": "all", "gather_facts": False, "tasks": tasks}], "a,", **later)

    assert played.good, played.output


def test_every_boolean_cloudvip_variable_in_the_roles_defaults_is_covered_by_validation() -> None:
    switches = {"oci_cli"}
    for defaults in ROOT.glob("roles/*/defaults/main.yml"):
        specs = yaml.safe_load((defaults.parents[1] / "meta/argument_specs.yml").read_text(encoding="utf-8"))
        options = {n: o for spec in specs["argument_specs"].values() for n, o in spec.get("options", {}).items()}
        for name, value in yaml.safe_load(defaults.read_text(encoding="utf-8")).items():
            shared = re.match(r"\{\{ cloudvip_(\w+) \| default\(", str(value))
            if shared and options[name]["type"] == "bool":
                switches.add(shared[1])

    # The model already validates the booleans in the table of settings.
    assert set(SWITCHES) == switches - set(TABLE)


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("pacemaker_token", 3, "200 to 300000 milliseconds"),
        ("pacemaker_token", "3000000", "200 to 300000 milliseconds"),
        ("pacemaker_consensus", 0, "51 to 360000 milliseconds"),
        ("pacemaker_dc_deadtime", 20000, "1 to 900 seconds"),
        ("pacemaker_nodes", ["a"], "the nodes of the cluster, a, b"),
        ("keepalived_advert_int", 100, "0.01 to 40.95 seconds"),
        ("keepalived_down_timer_adverts", 1, "2 to 100 adverts"),
        ("keepalived_nodes", ["b", "c"], "the nodes of the cluster, a, b"),
        *REFUSED,
    ],
)
def test_a_role_variable_whose_value_would_harm_the_cluster_is_refused(name, value, expected):
    (found,) = role_input_problems({}, ["a", "b"], {"a": {name: value}, "b": {name: value}}, [*ROLES, "keepalived"])

    assert found.startswith(f"{name} = ")
    assert expected in found


@pytest.mark.parametrize(("nodes", "count"), [("ab", 0), ("abc", 1)])
def test_only_a_two_node_cluster_may_have_a_corosync_consensus_timeout_below_its_token_timeout(nodes, count):
    timers = {"pacemaker_token": 3000, "pacemaker_consensus": 300}

    assert len(role_input_problems({}, list(nodes), dict.fromkeys(nodes, timers), ["pacemaker"])) == count

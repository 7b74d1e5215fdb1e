# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines of a node in the list of a run's changes."""

import re
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.paths import ROLES
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.drift import Files
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.role import Declaration, RolePlanner
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.node_changes import changed_lines, node_changes

CONF = "/etc/toy.conf"
TEXT = "# Managed\ntotem {\n    token: 1000\n}\n"
RESTARTS = [
    {"files": [{"dest": CONF}], "reload": ["toy.service"], "restart": ["stopped.service"]},
    {"files": [{"dest": ["/etc/other"]}], "restart": ["other.service"]},
]


class ToyPlanner(RolePlanner):
    name = "toy"


def listed(reasons, paths=(), unloaded=(), *, mode="0644", own=(CONF,)):
    def node_info(_name, options):
        return {
            "converged": {"toy": {"declared": {"files": own}}},
            "texts": dict.fromkeys(options["texts"], TEXT.replace("1000", "3000")),
            "states": {unit: "inactive" if unit == "stopped.service" else "active" for unit in options["units"]},
        }

    task = SimpleNamespace(variable={"__toy_restarts": RESTARTS}.get, module_or_refuse=node_info)
    wanted = Declaration("toy", "1", Files([{"path": CONF, "content": TEXT, "mode": mode}], []))
    return node_changes(ToyPlanner(task), wanted, {"paths": paths, "missing": [], "unloaded": unloaded}, reasons)


def test_a_file_is_listed_with_its_changed_lines_and_the_running_units_that_follow_it():
    assert listed([f"write {CONF}", "check the password of pcs"], [CONF]) == [
        f"write {CONF}",
        f"remove 'token: 3000' from {CONF}",
        f"add 'token: 1000' to {CONF}",
        "reload toy.service",
    ]


def test_the_restart_that_an_interrupted_run_has_missed_is_listed():
    assert listed(["check what an interrupted run has left"], unloaded=["/etc/other"]) == ["restart other.service"]


@pytest.mark.parametrize("file", [{"mode": "0600"}, {"own": []}], ids=["private", "somebody else's"])
def test_no_line_is_quoted_from_a_file_that_may_have_secrets(file):
    assert listed([f"write {CONF}"], [CONF], **file) == [f"write {CONF}", "reload toy.service"]


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("max_messages: 20", "max_messages: 20"),
        ("net.ipv4.ip_forward = 1", "net.ipv4.ip_forward = 1"),
        ("ring1_addr: 192.0.2.4", "ring1_addr: 192.0.2.4"),
        ("key: c2VjcmV0", "key: …"),
        ("auth_pass 1111", "auth_pass …"),
        ("Environment=DB=hunter2", "Environment=…"),
        ("hunter2", "…"),
    ],
)
def test_a_line_that_was_added_by_hand_is_shown_without_a_value_that_may_be_secret(line, shown):
    assert list(changed_lines(CONF, f"{TEXT}  {line}\n# hunter2\n", TEXT)) == [f"remove '{shown}' from {CONF}"]


def test_many_lines_are_counted():
    assert list(changed_lines(CONF, TEXT, TEXT + "a 1\n" * 9)) == [f"add 9 lines to {CONF}"]


# Pacemaker's planner lists the reload of corosync itself, because it depends on more than a file.
@pytest.mark.parametrize("role", [each.parts[-3] for each in ROLES.glob("[!p]*/handlers/main.yml")])
def test_a_role_declares_every_unit_that_its_handlers_reload_or_restart(role):
    handlers = str(yaml.safe_load((ROLES / role / "handlers/main.yml").read_text())).replace("*", "")
    declared = str(yaml.safe_load((ROLES / role / "vars/main.yml").read_text())[f"__{role}_restarts"])

    assert [unit for unit in re.findall(r"[\w-]+\.service\b", handlers) if unit not in declared] == []

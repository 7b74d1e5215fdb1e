# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary that a run prints at its end: its changes, or the reason of its failure."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.callback.summary import _shortened

from tests.integration.playbooks.test_inventory import last_lines
from tests.integration.playing import Inventory, Playbook, play, script
from tests.unit.interpreter import ENVIRONMENT, ROOT
from tests.unit.plugins.plugin_utils._run.test_changes import MODEL

pytestmark = pytest.mark.ansible


def fail(why: str) -> dict[str, dict[str, str]]:
    return {"ansible.builtin.fail": {"msg": why}}


def test_the_summary_shows_the_failure_of_the_rescue_and_not_that_of_its_block(tmp_path: Path) -> None:
    """The rescue's message describes the resulting state, so it is the more useful one."""
    inner = {"block": [fail("no such package")], "rescue": [fail("the node is out of service")]}
    plays = [{"hosts": "all", "gather_facts": False, "tasks": [inner, {"block": [fail("not reached")]}]}]

    said = last_lines(play(tmp_path, plays, {"all": {"hosts": {"a": {}}}}))

    assert "the node is out of service" in said
    assert "no such package" not in said


def test_the_summary_names_the_hosts_of_a_text_in_one_order_whichever_answers_first(tmp_path: Path) -> None:
    tasks = [{"ansible.builtin.debug": {"msg": "The message"}}, fail("The failure")]
    plays = [{"hosts": "b,a", "gather_facts": False, "throttle": 1, "tasks": tasks}]

    said = last_lines(play(tmp_path, plays, {"all": {"hosts": {"a": {}, "b": {}}}}))

    assert said.strip() == "a, b:\nThe message\n\na, b:\nThe failure"


def change(name: str, **more: object) -> dict[str, object]:
    return {"name": name, "ansible.builtin.set_fact": {"done": True}, "changed_when": True, **more}


SITE = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())
LISTED = [
    "web: new cluster of a, b with the engine pacemaker",
    "web: VIP shop added: address 192.0.2.50/24",
    "web: cloud: add the private IP 192.0.2.50",
    "web: a, b: write /etc/both",
    "web: b: restart b.service",
]


def site(*more: dict[str, object], broken: str = "") -> tuple[Playbook, Inventory]:
    """Return the last play of site.yml after stand-ins for the others, and the clusters `web` and the idle `shop`."""
    own = "{{ ['write /etc/both'] + (['restart b.service'] if inventory_hostname == 'b' else []) }}"
    survey = {"work": {"node": ["why"]}, "outdated": [], "needs_full_path": True, "changes": own}
    web = {
        "cloudvip_model": {**MODEL, "cloud": "oci", "checks": [], "profile": "balanced", "forwarding": "routed"},
        "__run_survey": survey,
        "oci_changes": ["cloud: add the private IP 192.0.2.50"],
    }
    groups = {"web": (["a", "b"], web), "shop": (["c"], {"cloudvip_model": {"cloud": "none"}})}
    children = {
        name: {"hosts": dict.fromkeys(nodes), "vars": {**variables, "cloudvip_present_nodes": nodes}}
        for name, (nodes, variables) in groups.items()
    }
    choose = {"cloudvip.ha.run_plan": {"step": "choose"}, "register": "chosen", "run_once": True}
    tasks = [
        {"set_fact": {"__run_plan": "{{ hostvars.a.chosen }}"}},
        change("Guard | Restart the guard", delegate_to="b", run_once=True),
        {**fail("The failure"), "when": f"inventory_hostname == '{broken}'"},
        {"ansible.builtin.debug": {"msg": "The result"}, "run_once": True},
    ]
    plays = [
        {"hosts": "web", "gather_facts": False, "tasks": [choose]},
        {"name": SITE[2]["name"], "hosts": "all", "gather_facts": False, "tasks": tasks},
        SITE[-1],
        {"hosts": "all", "gather_facts": False, "tasks": list(more)},
    ]
    return plays, {"cloudvip": {"children": children}}


def test_the_summary_repeats_the_list_of_changes_and_adds_the_changed_tasks_of_other_plays(tmp_path: Path) -> None:
    said = last_lines(play(tmp_path, *site(change("Deploy the shop", run_once=True))))

    assert said.strip() == "\n  ".join(["Changed:", *LISTED, "Deploy the shop (a)"]) + "\n\nThe result"


def test_after_a_failure_the_list_names_the_failed_cluster_and_the_summary_has_all_changed_tasks(
    tmp_path: Path,
) -> None:
    said = last_lines(play(tmp_path, *site(broken="b")))

    assert said.strip().splitlines()[:3] == [
        "Changed:",
        "  web: the run has failed, so the changes of this cluster are not listed",
        "  Restart the guard (b)",
    ]
    assert said.strip().endswith("The failure")


def test_with_ansibles_own_output_the_list_is_a_task_a_fact_of_every_node_and_in_the_statistics(tmp_path: Path) -> None:
    mine = {"name": "Mine", "assert": {"that": f"cloudvip_changes == {LISTED}", "quiet": True}}
    settings = {**ENVIRONMENT, "ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_SHOW_CUSTOM_STATS": "1"}

    # The interpreter of `play` has read Ansible's settings already.
    output = subprocess.check_output([sys.executable], input=script(tmp_path, *site(mine)), env=settings, text=True)

    block = output.partition("TASK [Show what the run has changed]")[2].partition(" => ")[2]
    for text in (block, output.partition("RUN: ")[2]):
        assert json.JSONDecoder().raw_decode(text)[0] == {"cloudvip_changes": LISTED}


def test_the_plays_of_site_yml_are_numbered() -> None:
    assert [each["name"].split(" | ")[0] for each in SITE] == [
        f"Cloudvip {n + 1}/{len(SITE)}" for n in range(len(SITE))
    ]


def test_the_summary_strips_the_file_prefix_from_a_tasks_name(tmp_path: Path) -> None:
    plays = [{"hosts": "a", "gather_facts": False, "tasks": [change("New interfaces | Bring them up")]}]

    assert "\n  Bring them up (a)" in last_lines(play(tmp_path, plays, "a,"))


def test_the_summary_truncates_a_long_list_of_cloud_changes(tmp_path: Path) -> None:
    routes = [f"cloud: add the route {number}" for number in range(23)]
    result = {"changed": True, "cloud_changes": routes}
    (tmp_path / "library").mkdir()
    (tmp_path / "library/cloud").write_text(f"#!/bin/sh\n# WANT_JSON\necho '{json.dumps(result)}'\n")
    plays = [{"hosts": "a", "gather_facts": False, "connection": "local", "tasks": [{"cloud": {}}]}]

    above, _, said = play(tmp_path, plays, "a,").output.partition("PLAY RECAP")

    assert said.strip().splitlines()[-2:] == ["  cloud: add the route 14 (a)", "  and 8 more changes, listed above"]
    assert [line for line in routes if f"  {line}\n" not in above] == []


@pytest.mark.parametrize(("count", "named"), [(11, 11), (12, 10), (40, 10)])
def test_the_summary_counts_most_of_a_long_list_of_additions_and_names_every_removal(count: int, named: int) -> None:
    removed = [f"web: network old{number} removed: destination 172.17.{number}.0/24" for number in range(count)]
    added = [f"web: network new{number} added: destination 172.16.{number}.0/24" for number in range(count)]
    others = ["web: service db added: unit db", "web: b: restart b.service"]
    counted = [f"and {count - named} more VIPs and networks added, which -v lists"] if count > named else []

    assert _shortened([*removed, *added, *others]) == [*removed, *added[:named], *counted, *others]


def test_a_diff_that_several_hosts_share_is_shown_once(tmp_path: Path) -> None:
    files = [{"path": f"{tmp_path}/file", "content": "{{ 'own' if inventory_hostname == 'c' else 'shared' }} line\n"}]
    files.append({"path": f"{tmp_path}/second", "content": "common line\n"})
    plays = [{"hosts": "all", "gather_facts": False, "tasks": [{"cloudvip.ha.files": {"files": files}}]}]

    output = play(tmp_path, plays, "a,b,c", "--check", "--diff", "--connection=local").output

    assert [output.count(f"+{kind} line") for kind in ("shared", "own", "common")] == [1, 1, 1]
    assert output.count("the same differences as on") == 2

# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks inside somebody's own playbook: its tags, its variables, its roles, and the fact cloudvip_status."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.integration.examples import write_own_repository
from tests.integration.playbooks.test_status import PAIR, answering
from tests.integration.playing import play
from tests.integration.stand_ins import END, VIPS, stand_ins
from tests.unit.interpreter import ROOT
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

pytestmark = pytest.mark.ansible
SITE = {"import_playbook": "cloudvip.ha.site"}
BUILT_AS_WEB = {"cluster": "web", "addresses": {"a": "10.0.0.11", "b": "10.0.0.12"}, "router": False}


def own(*tasks: dict[str, Any], **keywords: Any) -> dict[str, Any]:
    return {"hosts": "all", "gather_facts": False, "tasks": list(tasks), **keywords}


def write(path: Path, content: object) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(yaml.safe_dump(content))


def inventory(folder: Path, hosts: dict[str, Any] = PAIR, **variables: Any) -> Path:
    """Write an inventory in a directory of its own, with these variables in group_vars/all.yml."""
    write(folder / "inventory/hosts.yml", hosts)
    write(folder / "inventory/group_vars/all.yml", {"cloudvip_vips": VIPS, "cloudvip_cloud": "none", **variables})
    return folder / "inventory"


@pytest.mark.parametrize("arguments", [("--tags", "mine"), ("--skip-tags", "cluster")])
def test_the_users_tags_skip_every_task_of_ours(tmp_path: Path, arguments: tuple[str, str]) -> None:
    imports = [{"import_playbook": f"cloudvip.ha.{name}", "tags": ["cluster"]} for name in ("site", "vips", "status")]
    plays = [*imports, own({"name": "Mine", "debug": {}, "tags": ["mine"]})]

    played = play(tmp_path, plays, inventory(tmp_path), *arguments, **stand_ins(tmp_path))

    assert (played.returncode, played.ok) == (0, {"a": 1, "b": 1}), played.output


def test_a_tag_on_the_import_selects_our_tasks(tmp_path: Path) -> None:
    plays = [{**SITE, "tags": ["cluster"]}]

    played = play(tmp_path, plays, inventory(tmp_path), "--tags", "cluster", **stand_ins(tmp_path))

    assert END in played.output, played.output


@pytest.mark.parametrize("hosts", [PAIR, {"db": {"hosts": {"a": {}}}}])
def test_a_condition_on_the_import_skips_every_task_of_ours(tmp_path: Path, hosts: dict[str, Any]) -> None:
    imports = [{"import_playbook": f"cloudvip.ha.{name}", "when": "is_clustered"} for name in ("site", "status")]

    played = play(tmp_path, [*imports, own({"debug": {}})], hosts, is_clustered=False, **stand_ins(tmp_path))

    assert (played.returncode, played.ok["a"]) == (0, 1), played.output


def test_a_role_of_the_users_is_not_replaced_by_ours_of_the_same_name(tmp_path: Path) -> None:
    write(tmp_path / "roles/firewall/tasks/main.yml", [{"name": "The user's", "debug": {}}])
    before = own({"include_role": {"name": "firewall"}})
    plays = [before, {**SITE, "tags": ["cluster"]}, own(roles=["firewall"]), before]

    played = play(tmp_path, plays, inventory(tmp_path), "--skip-tags", "cluster", "--limit", "a", **stand_ins(tmp_path))

    assert (played.returncode, played.output.count("TASK [firewall : The user's]")) == (0, 3), played.output


@pytest.mark.parametrize("is_named", [True, False], ids=["by name", "by path"])
def test_a_playbook_in_the_users_collection_keeps_its_own_roles(tmp_path: Path, is_named: bool) -> None:
    collection = tmp_path / "collections/ansible_collections/acme/shop"
    write(collection / "roles/firewall/tasks/main.yml", [{"name": "The user's", "debug": {}}])
    write(collection / "playbooks/all.yml", [SITE, own(roles=["firewall"])])
    playbook = "acme.shop.all" if is_named else collection / "playbooks/all.yml"
    paths = {"ANSIBLE_COLLECTIONS_PATH": f"{tmp_path}/collections:{ROOT}/collections"}
    command = [sys.executable, "-m", "ansible", "playbook", playbook, "-i", inventory(tmp_path), "--list-tasks"]

    listed = subprocess.run(command, env=os.environ | paths, capture_output=True, text=True, check=True).stdout

    assert "firewall : The user's" in listed


def test_the_playbooks_group_vars_set_nothing_that_a_user_may_set() -> None:
    names = yaml.safe_load((ROOT / "playbooks/group_vars/all.yml").read_text())

    assert [name for name in names if not name.startswith("__")] == ["cloudvip_model", "cloudvip_present_nodes"]


@pytest.mark.parametrize("layer", ["group_vars/all", "hosts.yml", "play"])
def test_the_clusters_name_and_nodes_count_in_every_layer(tmp_path: Path, layer: str) -> None:
    written = {"cloudvip_cluster": "staging-edge", "cloudvip_nodes": ["b", "a"]}
    hosts = {**PAIR, "all": {"vars": written if layer == "hosts.yml" else {}}}
    folder = inventory(tmp_path, hosts, **(written if layer == "group_vars/all" else {}))
    show = {"debug": {"msg": "{{ cloudvip_model.cluster }} of {{ cloudvip_model.nodes | join(' and ') }}"}}
    # The stand-ins fail after the model, so play only the beginning of site.yml.
    first = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())[0]
    tasks = [{"import_tasks": f"{ROOT}/playbooks/tasks/{name}.yml"} for name in ("input", "store_model")]
    (tmp_path / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    plays = [{**first, "vars": written if layer == "play" else {}, "tasks": [*tasks, show]}]

    played = play(tmp_path, plays, folder, **stand_ins(tmp_path))

    assert "staging-edge of b and a" in played.output, played.output


def test_a_name_that_refers_to_an_undefined_variable_does_not_become_the_default(tmp_path: Path) -> None:
    played = play(tmp_path, [SITE], inventory(tmp_path, cloudvip_cluster="{{ stage }}-edge"), **stand_ins(tmp_path))

    assert ("'stage' is undefined" in played.output, END in played.output) == (True, False), played.output


def test_a_cluster_that_was_built_under_another_name_is_refused_and_the_way_out_works(tmp_path: Path) -> None:
    folder = inventory(tmp_path, cloudvip_cluster="staging-edge", cloudvip_engine="keepalived")

    refused = play(tmp_path, [SITE], folder, **stand_ins(tmp_path, site=BUILT_AS_WEB)).output
    assert "cloudvip_cluster = 'staging-edge': expected 'web'" in refused
    assert END not in refused
    (folder / "group_vars/web.yml").write_text(re.findall(r"write `(.*?)`", refused)[0])

    assert END in play(tmp_path, [SITE], folder, **stand_ins(tmp_path, site=BUILT_AS_WEB)).output


def test_one_name_for_two_clusters_is_refused(tmp_path: Path) -> None:
    hosts = {"cloudvip": {"children": {**PAIR["cloudvip"]["children"], "db": {"hosts": {"c": {}, "d": {}}}}}}

    played = play(tmp_path, [SITE], inventory(tmp_path, hosts, cloudvip_cluster="edge"), **stand_ins(tmp_path, "abcd"))

    assert "cloudvip_cluster = 'edge': expected a name of its own for each cluster" in played.output


def test_a_setting_beside_the_importing_playbook_is_refused_instead_of_ignored(tmp_path: Path) -> None:
    write(tmp_path / "group_vars/web/ha.yml", {"cloudvip_engine": "keepalived"})

    played = play(tmp_path, [SITE], inventory(tmp_path), **stand_ins(tmp_path))

    assert "group_vars/web/ha.yml sets cloudvip_engine: expected" in played.output
    assert END not in played.output


def test_every_node_has_the_status_of_a_cluster_that_is_well_in_the_users_next_play(tmp_path: Path) -> None:
    local = answering(tmp_path, a=node(), b=node(holds=True))
    shop = {"address": "192.0.2.50", "group": "a", "holder": "b", "public_ip": None, "pending": None}
    fact = {"well": True, "problems": [], "vips": {"shop": shop}}
    check = {"name": "Compare", "assert": {"that": "cloudvip_status == fact"}, "vars": {"fact": fact}}
    plays = [{"import_playbook": "cloudvip.ha.status"}, own(check)]

    played = play(tmp_path, plays, inventory(tmp_path), "--connection=local", **local)

    assert played.returncode == 0, played.output
    assert played.output.partition("TASK [Compare]")[2].count("ok: [") == 2


def test_the_pages_watch_yml_shows_the_problems_of_a_cluster_and_does_not_fail(tmp_path: Path) -> None:
    write_own_repository(tmp_path)
    local = answering(tmp_path, n1=node(), n2=node())

    played = play(
        tmp_path, tmp_path / "watch.yml", tmp_path / "inventory", "--connection=local", cloudvip_cloud="none", **local
    )

    assert played.returncode == 0, played.output
    assert "nobody serves 192.0.2.50" in played.output.partition("n1, n2:")[2], played.output


def test_the_results_that_our_plays_leave_behind_cannot_hide_a_variable_of_the_users() -> None:
    files, left = [ROOT / "playbooks/site.yml", ROOT / "playbooks/status.yml"], set()
    for file in files:
        text = file.read_text()
        files += [file.parent / name for name in re.findall(r"(?:import|include)_tasks: ([\w/]+\.yml)", text)]
        left |= set(re.findall(r"(?:register: |set_fact:\n +)(\w+)", text))

    assert "cloudvip_status" in left
    assert [name for name in left if not name.startswith(("cloudvip_", "__"))] == []

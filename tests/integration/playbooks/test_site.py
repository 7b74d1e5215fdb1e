# SPDX-License-Identifier: GPL-3.0-or-later
"""site.yml refuses wrong inventories and options before it connects to any node."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from tests.integration.playing import play
from tests.unit.interpreter import ROOT

pytestmark = pytest.mark.ansible
HOSTS = """
cloudvip:
  children:
    web:
      hosts: {hosts}
      vars:
        # A connection that is tried fails the test: nobody listens there.
        ansible_port: 1
        cloudvip_vips: {vips}
"""


def refusal(folder: Path, inventory: Path, *arguments: str, **variables: Any) -> str:
    """Run site.yml, assert that it fails without trying to connect, and return its output."""
    played = play(folder, ROOT / "site.yml", inventory, *arguments, **variables)
    assert played.returncode == 2, played.output
    assert "UNREACHABLE" not in played.output
    assert "unreachable=1" not in played.output
    return played.output


def inventory(
    path: Path, hosts: str = "{a: {}, b: {}}", vips: str = "[{name: x, address: 192.0.2.4, prefix: 24}]"
) -> Path:
    file = path / "hosts.yml"
    file.write_text(HOSTS.format(hosts=hosts, vips=vips))
    return file


def test_the_placeholders_of_the_example_inventory_are_refused(tmp_path: Path) -> None:
    output = refusal(tmp_path, ROOT / "inventory/prod")

    for variable, value in (
        ("ansible_host.vr1", "CHANGE_ME_ADDRESS_OF_VR1"),
        ("ansible_host.vr3", "CHANGE_ME_ADDRESS_OF_VR3"),
        ("cloudvip_vips[0] (transit).address", "CHANGE_ME_TRANSIT_ADDRESS"),
        ("cloudvip_vips[2] (pod2).address", "CHANGE_ME_POD2_ADDRESS"),
    ):
        assert f"{variable} = '{value}': expected a value of your own" in output


def test_the_example_inventory_for_openstack_is_refused_only_for_its_placeholder_addresses(tmp_path: Path) -> None:
    output = refusal(tmp_path, ROOT / "inventory/prod-openstack")

    found = re.findall(r"^ *- (\S.*) = 'CHANGE_ME_\w+': expected a value of your own", output, re.MULTILINE)
    assert found == ["ansible_host.web1", "ansible_host.web2", "cloudvip_vips[0] (shop).address"], output
    assert output.count("expected") == len(found), output


def test_a_cluster_of_one_node_is_refused(tmp_path: Path) -> None:
    assert "Cluster 'web' has one node, a: expected 2 to 16" in refusal(tmp_path, inventory(tmp_path, "{a: {}}"))


def test_a_run_that_is_limited_to_some_nodes_of_a_cluster_is_refused(tmp_path: Path) -> None:
    assert "Run without --limit" in refusal(tmp_path, inventory(tmp_path), "--limit", "b")


def test_a_cloud_that_does_not_exist_is_refused(tmp_path: Path) -> None:
    output = refusal(tmp_path, inventory(tmp_path), cloudvip_cloud="openstock")

    assert (
        "cloudvip_cloud = 'openstock': expected oci or openstack or aws or command or none (did you mean 'openstack'?)"
        in output
    )


def test_invalid_role_variables_are_refused_also_when_another_playbook_imports_site_yml(tmp_path: Path) -> None:
    wrong = {"node_time_sync": "perhaps", "firewall_provider": "x", "vip_agent_metrics": "x", "pacemaker_token": "2s"}
    importing = [{"import_playbook": str(ROOT / "playbooks/site.yml"), "vars": wrong}]

    output = play(tmp_path, importing, inventory(tmp_path)).output

    assert [name for name, value in wrong.items() if f"\n- {name} = '{value}': expected" not in output] == [], output


def test_an_invalid_cloudvip_variable_that_several_roles_inherit_is_reported_only_once(tmp_path: Path) -> None:
    output = refusal(tmp_path, inventory(tmp_path), cloudvip_secure_logging="maybe")

    assert re.findall(r"^- (\w+) = 'maybe'", output, re.MULTILINE) == ["cloudvip_secure_logging"]


@pytest.mark.parametrize(
    "variables",
    [
        {"cloudvip_vips": "{{ nope }}"},
        {"cloudvip_checks": "{{ nope }}"},
        {"cloudvip_vips": [{"name": "x", "address": "{{ nope }}", "prefix": 24}]},
        {"cloudvip_engine": "{{ nope }}x", "cloudvip_profile": "{{ nope.fast }}", "cloudvip_pods": ["{{ nope }}"]},
    ],
)
def test_the_refusal_names_an_undefined_variable(tmp_path: Path, variables: dict[str, Any]) -> None:
    output = refusal(tmp_path, inventory(tmp_path), **variables)

    assert "nope" in output.partition("PLAY RECAP")[2], output


def test_invalid_health_checks_and_virtual_router_ids_are_refused(tmp_path: Path) -> None:
    vips = "[{name: x, address: 192.0.2.4, prefix: 24}, {name: y, address: 192.0.2.5, prefix: 24, group: b}]"
    extra = {
        "cloudvip_engine": "keepalived",
        "cloudvip_checks": [{"name": "web", "type": "tcp", "port": 0, "host": "CHANGE_ME"}],
        "cloudvip_virtual_router_ids": {"maan": 1, "main": 7, "b": 7},
    }

    output = refusal(tmp_path, inventory(tmp_path, vips=vips), **extra)

    assert "cloudvip_checks[0] (web).port = 0: expected a whole number" in output
    assert "cloudvip_checks[0] (web).host = 'CHANGE_ME': expected a value of your own" in output
    assert "cloudvip_checks[0].host = 'CHANGE_ME'" not in output
    assert "cloudvip_virtual_router_ids.maan = 1: expected one of the groups main, b" in output
    assert "cloudvip_virtual_router_ids.b = 7: expected an id of its own: group 'main' has this one" in output


def test_nodes_with_different_cluster_settings_are_refused(tmp_path: Path) -> None:
    other = "[{name: x, address: '192.0.2.{{ 2 + 3 }}', prefix: 24}]"
    hosts = f"{{a: {{}}, b: {{cloudvip_vips: {other}, cloudvip_profile: fast}}}}"

    output = refusal(tmp_path, inventory(tmp_path, hosts))

    assert "cloudvip_vips (x).address of b = '192.0.2.5': expected '192.0.2.4' as on a" in output
    assert "cloudvip_profile of b = 'fast': expected None as on a" in output


def test_nodes_in_two_clusters_inventory_groups_are_refused_and_the_suggested_group_vars_fix_it(tmp_path: Path) -> None:
    inventory(tmp_path, vips="[]")
    hosts = (tmp_path / "hosts.yml").read_text()
    (tmp_path / "hosts.yml").write_text(f"{hosts}    wide:\n      hosts: {{a: , b: }}\n")

    refused = refusal(tmp_path, tmp_path)
    assert "write these two lines into group_vars/web.yml" in refused
    (tmp_path / "group_vars").mkdir()
    lines = [line for line in refused.splitlines() if line.startswith(("cloudvip_cluster:", "cloudvip_nodes:"))]
    assert len(lines) == 2
    (tmp_path / "group_vars/web.yml").write_text("\n".join(lines))

    output = refusal(tmp_path, tmp_path)

    assert "groups below 'cloudvip'" not in output
    assert "cloudvip_vips = []: expected at least one VIP" in output


@pytest.mark.parametrize(
    ("arguments", "playbook"), [((), "site"), (("--tags", "vips"), "vips"), (("--tags", "all,vips"), "site")]
)
def test_the_tag_vips_makes_site_yml_run_vips_yml(tmp_path: Path, arguments: tuple[str, ...], playbook: str) -> None:
    """Both playbooks have the same tasks, so a refused value shows which one runs."""
    chosen = "{{ 'vips' if site_only_vips | default(false) else 'site' }}"

    output = refusal(tmp_path, inventory(tmp_path), *arguments, node_time_sync=chosen)

    assert f"node_time_sync = '{playbook}': expected" in output


@pytest.mark.parametrize(("playbook", "tag"), [("site.yml", "vip"), ("playbooks/site.yml", "vips")])
def test_a_tag_that_selects_no_task_is_refused(tmp_path: Path, playbook: str, tag: str) -> None:
    played = play(tmp_path, ROOT / playbook, inventory(tmp_path), "--tags", tag)

    assert played.returncode != 0
    assert f"--tags = {tag}: expected" in " ".join(played.output.split())


def test_interfaces_for_new_pods_are_attached_only_after_all_preflight_checks(tmp_path: Path) -> None:
    listed = play(tmp_path, ROOT / "playbooks/site.yml", inventory(tmp_path), "--list-tasks").output

    before, step, after = listed.partition("play #2")[0].partition("Attach network interfaces for new PODs")

    assert step
    assert "Run the roles' preflight checks" in before
    assert "Refuse" not in after


@pytest.mark.parametrize("task", ["Choose the roles *", "cloudvip.ha.node : Model | Store the model", "Store the *"])
def test_start_at_task_inside_the_playbook_is_refused(tmp_path: Path, task: str) -> None:
    played = play(tmp_path, ROOT / "site.yml", inventory(tmp_path), "--start-at-task", task)

    assert played.returncode != 0
    assert "Run the whole playbook" in " ".join(played.output.split())
    assert "TASK [" not in played.output


def test_a_playbook_that_imports_this_one_can_start_at_a_task_of_its_own(tmp_path: Path) -> None:
    own = {
        "hosts": "all",
        "gather_facts": False,
        "connection": "local",
        "tasks": [{"name": "Deploy the shop", "debug": {}}],
    }
    plays = [{"import_playbook": str(ROOT / "playbooks/site.yml")}, own]

    assert play(tmp_path, plays, inventory(tmp_path), "--start-at-task", "Deploy the shop").good


@pytest.mark.parametrize(("keyword", "value"), [("serial", 1), ("strategy", "free")])
def test_a_play_with_serial_or_the_free_strategy_is_refused_by_naming_the_keyword(
    tmp_path: Path, keyword: str, value: object
) -> None:
    role = {"import_role": {"name": "cloudvip.ha.node", "tasks_from": "preflight"}}
    plays = [{"hosts": "web", "gather_facts": False, keyword: value, "tasks": [role]}]

    played = play(tmp_path, plays, inventory(tmp_path), cloudvip_cluster="web", cloudvip_nodes=["a", "b"])

    assert f"\n- {keyword}" in played.output
    assert "--limit" not in played.output

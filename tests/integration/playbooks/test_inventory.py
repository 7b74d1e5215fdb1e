# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks find a host's cluster in nested and dynamic inventories, and explain an unusable inventory."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.integration.playing import Played, play
from tests.unit.interpreter import ROOT

pytestmark = pytest.mark.ansible
# Nothing listens on this port, so a connection is refused at once.
CLOSED = {"ansible_host": "127.0.0.1", "ansible_port": 1}
WEB = {
    "hosts": {"web1": CLOSED, "web2": CLOSED},
    "vars": {"cloudvip_vips": [{"name": "x", "address": "192.0.2.4", "prefix": 24}]},
}


def last_lines(played: Played) -> str:
    """Return the output after the play recap."""
    return played.output.partition("PLAY RECAP")[2].partition("\n\n")[2]


@pytest.mark.parametrize("playbook", ["site", "status", "doctor"])
def test_an_inventory_with_tabs_is_refused_with_the_line(tmp_path: Path, playbook: str) -> None:
    file = tmp_path / "hosts.yml"
    file.write_text("cloudvip:\n  children:\n    web:\n      hosts:\n\t\tweb1: {}\n\t\tweb2: {}\n")

    played = play(tmp_path, ROOT / f"playbooks/{playbook}.yml", file)

    assert played.returncode == 2, played.output
    assert f"{file}, line 5: expected spaces; there is a tab before web1" in last_lines(played)


@pytest.mark.parametrize("playbook", ["site", "status", "doctor"])
def test_variables_with_tabs_are_refused_with_the_line(tmp_path: Path, playbook: str) -> None:
    hosts = {"web1": {"ansible_connection": "none"}}
    (tmp_path / "hosts.yml").write_text(json.dumps({"cloudvip": {"children": {"web": {"hosts": hosts}}}}))
    (tmp_path / "group_vars").mkdir()
    file = tmp_path / "group_vars/web.yml"
    file.write_text("cloudvip_vips:\n  - name: db\n\taddress: 192.0.2.5\n")

    played = play(tmp_path, ROOT / f"playbooks/{playbook}.yml", tmp_path / "hosts.yml")

    assert not played.good
    assert played.output.count(f"{file}, line 3: expected spaces; there is a tab before address") == 1


def test_a_key_that_stands_twice_is_refused_in_every_kind_of_file_before_a_node_is_asked(tmp_path: Path) -> None:
    twice = "{0}: {1}\n{0}: {1}\n".format
    vault = VaultLib([("default", VaultSecret(b"word"))]).encrypt(twice("cloudvip_notify", "[]")).decode()
    files = {
        "inventory/hosts.yml": json.dumps({"cloudvip": {"children": {"web": WEB}}}),
        "inventory/more.ini": "[web]\n[web:vars]\ncloudvip_linger=true\ncloudvip_linger=true\n",
        "inventory/group_vars/web/vault.yml": vault,
        "inventory/host_vars/web2": twice("pacemaker_token", 3000),
        "extra.yml": twice("cloudvip_services", "[]"),
    }
    for name, text in {**files, "password": "word"}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    options = "--check", f"--extra-vars=@{tmp_path}/extra.yml", f"--vault-password-file={tmp_path}/password"

    played = play(tmp_path, ROOT / "site.yml", tmp_path / "inventory", *options)

    named = re.findall(rf"{tmp_path}/(\S+), line \d: \w+ also stands", last_lines(played))
    assert (played.returncode, set(named)) == (2, files.keys() - {"inventory/hosts.yml"}), played.output
    assert "Gather the node's identity" not in played.output


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (None, "there is no such file"),
        ("web: {hosts: {web1: }}", "expected a group 'cloudvip' whose children are the clusters; there are: web"),
        ("cloudvip: {children: {web: }}", "expected hosts in the group 'cloudvip', which is empty"),
        ("cloudvip:\n  children: [web\n", "line 3: expected YAML"),
    ],
    ids=["no file", "no group", "an empty group", "broken YAML"],
)
def test_an_inventory_without_clusters_is_refused_with_the_reason(
    tmp_path: Path, text: str | None, reason: str
) -> None:
    file = tmp_path / "hosts.yml"
    if text is not None:
        file.write_text(text)

    played = play(tmp_path, ROOT / "site.yml", file)

    assert played.returncode == 2, played.output
    assert str(file) in last_lines(played)
    assert reason in last_lines(played)


@pytest.mark.parametrize(
    "inventory",
    [
        {"cloudvip": {"children": {"production": {"children": {"frankfurt": {"children": {"web": WEB}}}}}}},
        {
            "all": {
                "children": {
                    **{name: {"hosts": {"web1": {}, "web2": {}}} for name in ("region_x", "shape_VM", "tag_role=web")},
                    "web": WEB,
                    "cloudvip": {"children": {"web": {}}},
                }
            }
        },
    ],
    ids=["groups within groups", "a group for every tag"],
)
def test_a_hosts_cluster_is_its_innermost_group_in_a_nested_inventory(
    tmp_path: Path, inventory: dict[str, Any]
) -> None:
    played = play(tmp_path, ROOT / "site.yml", inventory, "--extra-vars", '{"cloudvip_vips": []}')

    assert "cloudvip_vips = []" in last_lines(played)
    assert "groups below" not in played.output


def test_a_run_with_unreachable_nodes_points_to_the_ssh_settings(tmp_path: Path) -> None:
    played = play(tmp_path, ROOT / "site.yml", {"cloudvip": {"children": {"web": WEB}}})

    assert played.returncode == 2, played.output
    assert "web2 does not answer" in last_lines(played)
    assert "the SSH user and the key" in last_lines(played)
    # No empty play follows the failure.
    assert all("TASK [" in each for each in played.output.split("PLAY [")[1:]), played.output

# SPDX-License-Identifier: GPL-3.0-or-later
"""The two pages that edit the variables of Terraform's pair can be followed in any order."""

import subprocess

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.repeated_keys import repeated_keys

from tests.lab.manual.story import blocks

EDITS = blocks("terraform.md", "Add a VIP")[0], blocks("services.md", "Example: nginx behind a public IP")[1]


@pytest.mark.parametrize("edits", [EDITS, EDITS[::-1]], ids=["VIP first", "nginx first"])
def test_neither_page_repeats_a_key_or_loses_the_other_ones_vip(tmp_path, edits):
    for commands in edits:
        subprocess.run(["sh", "-ec", commands.partition("ansible-playbook")[0]], cwd=tmp_path, check=True)

    text = (tmp_path / "inventory/first/group_vars/first.yml").read_text()
    written = yaml.safe_load(text)
    assert repeated_keys({"first.yml": text}, ()) == []
    assert {vip["name"] for vip in written["cloudvip_vips"]} == {"service", "shop"}
    assert [service["unit"] for service in written["cloudvip_services"]] == ["nginx"]

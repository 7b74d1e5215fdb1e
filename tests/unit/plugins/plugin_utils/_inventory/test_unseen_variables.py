# SPDX-License-Identifier: GPL-3.0-or-later
"""Only those settings beside an importing playbook are refused that our plays would miss."""

from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import unseen_variables

GROUPS = {"all": ["a", "db1"], "cloudvip": ["a"], "web": ["a"], "db": ["db1"]}
SETTING = "cloudvip_engine: keepalived\n"


@pytest.mark.parametrize(
    ("file", "text", "inventory", "is_refused"),
    [
        ("group_vars/all.yml", SETTING, "stages/prod", True),
        ("host_vars/a/main", SETTING, "stages/prod", True),
        ("group_vars/all.yml", SETTING, "hosts.yml", False),
        ("group_vars/all.yml", SETTING, "linked", False),
        ("group_vars/db.yml", SETTING, "stages/prod", False),
        ("host_vars/db1.yml", SETTING, "stages/prod", False),
        ("group_vars/all/main.yml.bak", SETTING, "stages/prod", False),
        ("group_vars/all.yml", f"# {SETTING}cloudvip_owner: me\n", "stages/prod", False),
        ("group_vars/all.yml", 'cloudvip_cluster: "{{ group_names | cloudvip.ha.cluster_of(groups) }}"', "x/y", False),
    ],
)
def test_a_file_of_variables(tmp_path, file, text, inventory, is_refused):
    (tmp_path / file).parent.mkdir(parents=True)
    (tmp_path / file).write_text(text)
    (tmp_path / "site.yml").touch()
    (tmp_path / "linked").mkdir()
    (tmp_path / "linked/group_vars").symlink_to("../group_vars")

    paths = unseen_variables.files([f"{tmp_path}/site.yml"], [f"{tmp_path}/{inventory}"], GROUPS)

    assert bool(unseen_variables.problems({path: Path(path).read_text() for path in paths})) == is_refused

# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory in which Ansible finds no hosts is refused with the cause."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.files import problems, unreadable_variables

GOOD = "cloudvip:\n  children:\n    web:\n      hosts:\n        web1:\n        web2:\n"


@pytest.mark.parametrize("folder", [False, True])
@pytest.mark.parametrize(
    ("name", "text", "cause"),
    [
        ("HOSTS.YML", GOOD, "rename it to HOSTS.yml"),
        ("hosts.yml.txt", GOOD, "rename it to hosts.yml"),
        ("hosts.yml", f"```yaml\n{GOOD}```\n", "line 1: expected YAML; delete the code fence"),
        ("hosts.yml", f"{GOOD}```\n", "line 7: expected YAML; delete the code fence"),
        ("hosts", f"```yaml\n{GOOD}```\n", "line 1: expected YAML; delete the code fence"),
        ("hosts.yml", GOOD.replace("web2", "102"), "line 6: expected a host name in quotes, '102'"),
        ("hosts.yml", GOOD.replace("web1", "1.10"), "line 5: expected a host name in quotes, '1.10'"),
    ],
)
def test_a_wrong_file_name_a_code_fence_or_a_numeric_host_name_is_reported_as_the_cause(
    tmp_path: Path, name: str, text: str, cause: str, folder: bool
) -> None:
    (tmp_path / name).write_text(text)

    (problem,) = problems([str(tmp_path if folder else tmp_path / name)], {})

    assert problem.startswith(str(tmp_path / name))
    assert cause in problem


def test_a_valid_inventory_is_accepted_and_unrelated_files_are_ignored(tmp_path: Path) -> None:
    (tmp_path / "hosts.yml").write_text(
        GOOD.replace("web2", "'102'") + "  vars:\n    hosts: {1: a}\n    note: |\n      ```\n"
    )
    (tmp_path / "README.md").write_text(f"```yaml\n{GOOD}```\n")
    (tmp_path / "hosts.yml.orig").write_text(GOOD)

    assert problems([str(tmp_path)], {"cloudvip": ["web1", "102"]}) == []


def test_a_vip_list_with_over_a_thousand_entries_is_refused_before_ansible_loads_it(tmp_path: Path) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/web.yml").write_text("cloudvip_vips:\n" + "  - {name: web}\n" * 1001)

    (problem,) = unreadable_variables([str(tmp_path)], {"web": ["n1"]})

    assert problem.endswith("web.yml: cloudvip_vips has 1001 entries: expected at most 1000")


@pytest.mark.parametrize(
    ("text", "line", "where"),
    [
        ("cloudvip_cloud:~none\ncloudvip_engine: keepalived\n", 1, "after cloudvip_cloud:"),
        ("cloudvip_cloud: none\npassword:~hush\n", 2, "after password:"),
        ("cloudvip_vips:\n  - name:~web\n    address: 192.0.2.50/24\n", 2, "after name:"),
        ("cloudvip_vips:~\n  - {name: web}\n", 1, "after cloudvip_vips:"),
        ("cloudvip_vips:\n  - name: web\n~ ~ address: 192.0.2.50/24\n  - name: db\n", 3, "in the indentation"),
        # Valid YAML, in which the key and its value are one string.
        ("# The password\npassword:~hush\n", 2, "after password:"),
        ("web1:\n  ansible_host:~192.0.2.11\n", 2, "after ansible_host:"),
    ],
)
def test_a_no_break_space_in_place_of_a_space_is_named_with_its_line(
    tmp_path: Path, text: str, line: int, where: str
) -> None:
    (problem,) = variable_problems(tmp_path, text)

    assert problem.endswith(f"web.yml, line {line}: expected a space; there is a no-break space (U+00A0) {where}")


def test_a_no_break_space_in_a_value_or_a_comment_is_neither_refused_nor_blamed(tmp_path: Path) -> None:
    text = "# note:~a\nmotd: Note:~b\nnotes:\n  - Note:~c\nscript: |\n  cloudvip_cloud:~d\nname: ~web\n"

    assert variable_problems(tmp_path, text) == []
    assert "no-break" not in variable_problems(tmp_path, f"{text}a: b: c\n")[0]


def variable_problems(inventory: Path, text: str) -> list[str]:
    """Return the errors of a file of group variables. In `text`, a tilde stands for a no-break space."""
    (inventory / "group_vars").mkdir(exist_ok=True)
    (inventory / "group_vars/web.yml").write_text(text.replace("~", "\u00a0"), encoding="utf-8")
    return unreadable_variables([str(inventory)], {"web": ["n1"]})

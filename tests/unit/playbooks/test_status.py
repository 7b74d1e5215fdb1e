# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbook status says of a cluster that does not answer."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from tests.unit.interpreter import ROOT
from tests.unit.playing import play

HOSTS = """
cloudvip:
  children:
    web:
      hosts:
        # Nobody listens there.
        a: {ansible_host: 127.0.0.1, ansible_port: 1}
        b: {ansible_host: 127.0.0.1, ansible_port: 1}
"""


def test_nodes_that_do_not_answer_are_shown_and_no_success(tmp_path: Path) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS)

    played = play(tmp_path, ROOT / "playbooks/status.yml", inventory)

    assert played.returncode == 2, played.output
    assert "CLUSTER  VIP  ADDRESS  NODE  SINCE" in played.output
    assert re.search(r"^a: .*Connection refused$", played.output, re.MULTILINE), played.output
    assert played.output.rstrip().endswith("No node of cluster 'web' has said where the VIPs are.")


@pytest.mark.parametrize("playbook", ["status", "history"])
def test_check_mode_asks_the_nodes_too(tmp_path: Path, playbook: str) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS.replace("ansible_port: 1", "ansible_connection: local, ansible_become: false"))

    played = play(tmp_path, ROOT / f"playbooks/{playbook}.yml", inventory, "--check")

    # This machine has no such program, which only a run of it can tell.
    assert re.search("^a: Error executing command", played.output, re.MULTILINE), played.output

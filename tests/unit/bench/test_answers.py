# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers of one cluster's nodes stand for those of another's."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
from pathlib import Path

from bench import answers


def ask(folder: Path, host: str, command: str) -> subprocess.CompletedProcess[str]:
    """Ask a host as Ansible does, which sends it a module."""
    environment = {**os.environ, answers.FOLDER: str(folder), answers.MODE: "replay"}
    argv = [answers.__file__, "-o", "ControlPersist=60s", host, command]
    return subprocess.run(argv, env=environment, input="module", capture_output=True, text=True, check=False)


def test_each_answer_is_played_back_once_in_the_name_of_the_node_that_is_asked(tmp_path: Path) -> None:
    old, new = (f"BECOME-SUCCESS-{letter * 32}" for letter in "on")
    address = f"{answers.network(1)}136.131"
    (tmp_path / f"{address}-0").write_text(f'0\n{old}\n{{"web001n1": "{address} 02:00:17:aa:bb:cc"}}')
    (tmp_path / f"{address}-1").write_text("4\nno")

    first = ask(tmp_path, f"{answers.network(3)}136.131", f"sudo sh -c 'echo {new} ; python3'")
    second = ask(tmp_path, f"{answers.network(3)}136.131", "id")

    assert (first.returncode, first.stdout) == (
        0,
        f'{new}\n{{"web003n1": "172.22.136.131 02:02:17:aa:bb:cc"}}',
    )
    assert (second.returncode, second.stdout) == (4, "no")


def test_a_file_has_the_checksum_of_what_it_would_contain_in_that_cluster(tmp_path: Path) -> None:
    first, third = (hashlib.sha256(name).hexdigest() for name in (b"web001", b"web003"))
    (tmp_path / first).write_text("web001")
    (tmp_path / f"{answers.network(1)}136.131-0").write_text("0\n" + json.dumps({"/etc/name": {"sha256": first}}))

    said = ask(tmp_path, f"{answers.network(3)}136.131", "python3")

    assert json.loads(said.stdout) == {"/etc/name": {"sha256": third}}

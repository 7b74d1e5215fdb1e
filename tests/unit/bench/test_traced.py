# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files the benchmark counts as taken from the system."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

from bench.rig import ROOT

SEARCH = """
import os
for directory in ("/no/such/sbin", "/bin"):
    try:
        os.waitpid(os.posix_spawn(directory + "/true", ["true"], {}), 0)
    except FileNotFoundError:
        continue
"""


def test_a_program_counts_only_where_it_was_found(tmp_path: Path) -> None:
    (tmp_path / "search.py").write_text(SEARCH)

    subprocess.run(
        [sys.executable, "-I", ROOT / "bench/traced.py", tmp_path / "files", tmp_path / "search.py"], check=True
    )

    files = json.loads((tmp_path / "files").read_text())
    assert [file for file in files if file.endswith("/true")] == [os.path.realpath("/bin/true")]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of docs/tutorial.md work as they stand, and show what the page says."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

import pytest

from tests.lab.conftest import ENVIRONMENT, ROOT, Lab
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("tutorial")]

INVENTORY = ROOT / "inventory/tutorial"
# For each section of the page, patterns for what its reader is to see.
SHOWN = {
    "Build a pair": [r"shop +10\.10\.1\.50 +n1", "All is well", r"10\.10\.1\.50 +\d+ +0 "],
    "Add a service and a hook": ["All is well", "/hostname\nn1"],
    "Move the VIP": ["/hostname\nn2", r'hook.*"event": ?"moved"'],
    "Cut the power": ["n2 → n1", "main moved to n1"],
    "Go on with a dead node": [r"shop +10\.10\.1\.50 +n2", "^exit status 2$", r"1\.51 +\d+ +0 ", "All is well"],
    "Remove it all": [],
}


def sections() -> dict[str, list[str]]:
    """The blocks of commands below each heading."""
    _, *parts = (ROOT / "docs/tutorial.md").read_text(encoding="utf-8").split("\n## ")
    return {part.partition("\n")[0]: re.findall(r"^```sh\n(.*?)^```", part, re.MULTILINE | re.DOTALL) for part in parts}


@pytest.fixture
def _no_lab(lab: Lab) -> Iterator[None]:
    """What a reader begins with."""
    assert not INVENTORY.exists(), "the tutorial would overwrite and remove it"
    lab.down()
    yield
    shutil.rmtree(INVENTORY, ignore_errors=True)


@pytest.mark.usefixtures("_no_lab")
def test_a_reader_gets_from_bare_machines_to_a_cluster_and_back() -> None:
    assert list(sections()) == list(SHOWN)

    missed = []
    for heading, blocks in sections().items():
        done = subprocess.run(
            ["sh", "-exc", "".join(blocks)],
            cwd=ROOT, env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, check=False,
        )  # fmt: skip
        sys.stdout.write(f"## {heading}\n{done.stdout[-5000:]}\n")
        assert done.returncode == 0, heading
        missed += [(heading, shown) for shown in SHOWN[heading] if not re.search(shown, done.stdout, re.MULTILINE)]

    assert missed == []
    assert not INVENTORY.exists()

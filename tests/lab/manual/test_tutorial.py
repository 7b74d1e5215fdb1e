# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of docs/tutorial.md work as written, and print the output that the page shows."""

import re
import shutil

from tests.lab.support.lab import ROOT

INVENTORY = ROOT / "inventory/tutorial"
# For each section of the page, patterns that its commands' output must match.
SHOWN = {
    "Build a pair": [r"shop +10\.10\.1\.50 +n1", "All is well", r"10\.10\.1\.50 +\d+ +0 "],
    "Add a service and a hook": ["All is well", "/hostname\nn1"],
    "Move the VIP": ["/hostname\nn2", r'hook.*"event": ?"moved"'],
    "Cut the power": ["n2 → n1", "main moved to n1"],
    "Go on with a dead node": [r"shop +10\.10\.1\.50 +n2", "^exit status 2$", r"1\.51 +\d+ +0 ", "All is well"],
    "Remove it all": [],
}


def sections():
    """The blocks of commands below each heading."""
    _, *parts = (ROOT / "docs/tutorial.md").read_text(encoding="utf-8").split("\n## ")
    return {part.partition("\n")[0]: re.findall(r"^```sh\n(.*?)^```", part, re.MULTILINE | re.DOTALL) for part in parts}


def test_the_tutorials_commands_build_operate_and_remove_a_cluster(lab, subtests):
    assert list(sections()) == list(SHOWN)
    assert not INVENTORY.exists(), "the tutorial would overwrite and remove it"
    lab.down()

    try:
        for heading, blocks in sections().items():
            with subtests.test(heading):
                output = lab.shell("set -x\n" + "".join(blocks))
                assert [each for each in SHOWN[heading] if not re.search(each, output, re.MULTILINE)] == [], output
        assert not INVENTORY.exists()
    finally:
        shutil.rmtree(INVENTORY, ignore_errors=True)

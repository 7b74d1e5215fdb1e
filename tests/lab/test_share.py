# SPDX-License-Identifier: GPL-3.0-or-later
"""A file share that follows its VIP together with its disk, set up by the example of docs/services.md."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.conftest import Lab, example, wait_until
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("file share")]
DISK = Path("/var/tmp/cloudvip-disk")


@pytest.fixture(scope="module")
def share(lab: Lab) -> Iterator[Lab]:
    """The cluster of the example, with a file on the share."""
    # The example's `lab up` keeps this cluster.
    lab.cluster("pair", "inventory/lab-pair")
    lab.standing = ""
    try:
        example("docs/services.md", "a file share on a disk")
        lab.sh(holder(lab), smb("put /etc/hostname found"))
        yield lab
        # The disk is in use until then.
        lab.down()
    finally:
        remove_disk()


def remove_disk() -> None:
    loops = subprocess.run(["losetup", "--associated", DISK], capture_output=True, text=True, check=True).stdout
    for line in loops.splitlines():
        subprocess.run(["losetup", "--detach", line.partition(":")[0]], check=True)
    DISK.unlink(missing_ok=True)


def holder(lab: Lab) -> str:
    (node,) = lab.holders().values()
    assert node
    return node


def smb(command: str, vip: str = "10.10.1.50") -> str:
    """How to run a command on the share, which answers at the VIP."""
    return f"smbclient --no-pass //{vip}/files --command '{command}'"


def test_after_a_power_cut_the_files_are_where_the_vip_is(share: Lab) -> None:
    with Scene(share) as scene:
        old = scene.holder
        scene.hit("kill", old)
        new = scene.wait_for_takeover(old, 90)
        wait_until("the file on the share", lambda: "found" in share.sh(new, smb("ls"), check=False), 60)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Which OpenStack server a node is, from whatever source the node has."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.plugins.module_utils.test_openstack_server import NOBODY, PROJECT, UUID, dmi, drive, identify

__all__ = ["dmi", "drive"]


@pytest.mark.root
def test_without_the_service_the_config_drive_is_read_and_unmounted(drive: Path, dmi: Path) -> None:
    # Other tests have mounts of other kinds meanwhile.
    def images() -> list[str]:
        return [line for line in Path("/proc/self/mounts").read_text().splitlines() if line.startswith("/dev/loop")]

    before = images()

    assert identify(NOBODY, drive, dmi) == (UUID, PROJECT, ())
    assert images() == before

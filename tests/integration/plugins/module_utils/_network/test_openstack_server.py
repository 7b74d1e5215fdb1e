# SPDX-License-Identifier: GPL-3.0-or-later
"""A node identifies its OpenStack server from the config drive."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.plugins.module_utils._network.test_openstack_server import NOBODY, PROJECT, UUID, dmi, drive, identify

__all__ = ["dmi", "drive"]


@pytest.mark.root
def test_without_a_metadata_service_the_config_drive_is_read_and_unmounted(drive: Path, dmi: Path) -> None:
    # Look only at loop devices, because parallel tests add other mounts.
    def images() -> list[str]:
        return [line for line in Path("/proc/self/mounts").read_text().splitlines() if line.startswith("/dev/loop")]

    before = images()

    assert identify(NOBODY, drive, dmi) == (UUID, PROJECT, ())
    assert images() == before

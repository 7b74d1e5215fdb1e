# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.conftest import (
    account,
    aws_account,
    control_plane,
    hypervisor,
    keys,
    nova,
    pytest_runtest_call,
    topology,
)

__all__ = ["account", "aws_account", "control_plane", "hypervisor", "keys", "nova", "pytest_runtest_call", "topology"]

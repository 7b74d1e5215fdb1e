# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.plugins.modules.conftest import run, warnings

__all__ = ["run", "warnings"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.plugins.module_utils.conftest import service

__all__ = ["service"]

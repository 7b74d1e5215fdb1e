# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.lab.conftest import pytest_pyfunc_call

__all__ = ["pytest_pyfunc_call"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.plugins.conftest import lab_server, only_tenant, tenant, world

__all__ = ["lab_server", "only_tenant", "tenant", "world"]

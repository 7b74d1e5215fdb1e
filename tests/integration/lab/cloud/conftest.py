# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures that these tests share with the unit tests."""

from tests.unit.lab.cloud.conftest import compute, identity, lab, network, pki, served

__all__ = ["compute", "identity", "lab", "network", "pki", "served"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The module node_info reports sysctls as in force only if all are, because a role then skips their repair."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import node_info

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.modules.test_node_info import node

__all__ = ["node"]


@pytest.mark.parametrize("wrong", [[], ["kernel.osrelease = 0"], ["net.ipv4.conf.missing.send_redirects = 0"]])
def test_sysctls_are_in_force_only_if_the_kernel_has_all_of_their_values(run: Run, wrong: list[str]) -> None:
    found = run(node_info.main, package_manager="apt", settings=["kernel.ostype = Linux", *wrong])

    assert found["in_force"] == (not wrong)

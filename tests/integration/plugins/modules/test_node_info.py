# SPDX-License-Identifier: GPL-3.0-or-later
"""A role does not repair what the module node_info lists, so the module may list only what is right."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import node_info

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.modules.test_node_info import node

__all__ = ["node"]


@pytest.mark.parametrize("wrong", [[], ["kernel.osrelease = 0"], ["net.ipv4.conf.missing.send_redirects = 0"]])
def test_settings_count_if_the_kernel_has_them_all(run: Run, wrong: list[str]) -> None:
    found = run(node_info.main, package_manager="apt", settings=["kernel.ostype = Linux", *wrong])

    assert found["in_force"] == (not wrong)

# SPDX-License-Identifier: GPL-3.0-or-later
"""A hook whose program would never run is refused."""

from __future__ import annotations

from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import hooks as _hooks


def test_a_hook_program_in_tmp_is_refused_because_the_service_cannot_see_it() -> None:
    assert "outside of /tmp" in _hooks.problems("n1", ["/tmp/hook"], "runs\n")[0]

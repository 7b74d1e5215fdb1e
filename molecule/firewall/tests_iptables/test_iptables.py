# SPDX-License-Identifier: GPL-3.0-or-later
"""The iptables rules that came with the image stay in effect."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from testinfra.host import Host

ROOT, NOBODY = 0, 65534
# The iSCSI target of an OCI instance's boot volume.
VOLUMES = ("169.254.0.2", 3260)


@pytest.mark.parametrize(("user", "allowed"), [(ROOT, True), (NOBODY, False)])
def test_only_root_can_reach_the_iscsi_target(
    lets_out: Callable[[int, str, int], bool], user: int, allowed: bool
) -> None:
    assert lets_out(user, *VOLUMES) == allowed


@pytest.mark.parametrize("chain", ["INPUT", "FORWARD"])
def test_the_reject_all_rule_stays_last(host: Host, chain: str) -> None:
    *_, last = host.check_output("iptables --list-rules %s", chain).splitlines()
    assert last == f"-A {chain} -j REJECT --reject-with icmp-host-prohibited"

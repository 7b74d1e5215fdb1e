# SPDX-License-Identifier: GPL-3.0-or-later
"""doctor runs a service's `test` on a standby as if the node had the VIPs."""

import sys

import pytest

from tests.unit.agent.core.test_evidence import WELL, bench, said, web
from tests.unit.agent.fakes import POD1

__all__ = ["bench", "web"]


@pytest.mark.usefixtures("web")
@pytest.mark.root
@pytest.mark.parametrize(("other", "summary"), [("127.0.0.1", WELL), ("192.0.2.77", "this node would not take over")])
def test_a_services_test_command_on_a_standby_can_bind_the_vip_but_no_other_nonlocal_address(bench, other, summary):
    script = "import socket, sys; [socket.create_server((each, 0)) for each in sys.argv[1:]]"
    bench.amend(site={"tests": {"web": f"{sys.executable} -c '{script}' {POD1['address']} {other}"}})

    assert said(bench.mover) == summary

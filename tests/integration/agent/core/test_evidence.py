# SPDX-License-Identifier: GPL-3.0-or-later
"""doctor runs a service's `test` on a standby as if the node had the VIPs."""

import socket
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


@pytest.mark.usefixtures("web")
@pytest.mark.root
@pytest.mark.parametrize(("address", "passes"), [(POD1["address"], True), ("192.0.2.77", False)])
def test_a_test_that_fails_without_a_word_passes_on_a_standby_if_it_only_lacks_the_vip(bench, address, passes):
    # Like `postfix check` with the address in `inet_interfaces`.
    bench.amend(site={"tests": {"web": f"/bin/sh -c 'ip -oneline address | grep -qF {address}/'"}})

    assert (said(bench.mover) == WELL) is passes


@pytest.mark.usefixtures("web")
@pytest.mark.root
def test_a_test_that_fails_for_a_port_in_use_is_not_excused_by_the_empty_network_namespace(bench):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        script = f'import socket; socket.create_server(("127.0.0.1", {taken.getsockname()[1]}))'
        bench.amend(site={"tests": {"web": f"{sys.executable} -c '{script}'"}})

        assert said(bench.mover) == "this node would not take over"

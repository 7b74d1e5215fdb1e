# SPDX-License-Identifier: GPL-3.0-or-later
"""In a cluster that somebody else has built, a start succeeds only if the node serves all VIPs."""

import pytest
from cloudvip.base import process

from tests.unit.roles.vip_agent.engines.test_ocf import run
from tests.unit.roles.vip_agent.fakes import POD1
from tests.unit.roles.vip_agent.tapped import Fault


@pytest.fixture
def peer_history(bench, monkeypatch):
    """The peer's operations of the resource since this node's stop, as pairs of a name and an exit code."""
    operations = []
    bench.amend(foreign_engine=True)

    def answer(argv, **_):
        at = int(bench.clock.now())
        lines = "".join(
            f'<lrm_rsc_op operation="{o}" rc-code="{code}" last-rc-change="{at}"/>' for o, code in operations
        )
        status = f'<status><node_state uname="b"><lrm_resource id="vip">{lines}</lrm_resource></node_state></status>'
        return (status if argv[0] == "cibadmin" else "a").encode()

    real = process.run
    tools = ("cibadmin", "crm_node")
    monkeypatch.setattr(process, "run", lambda argv, *a, **k: answer(argv) if argv[0] in tools else real(argv, *a, **k))
    return operations


def start(bench):
    return run("start", bench.mover, OCF_RESOURCE_INSTANCE="vip")[0]


@pytest.mark.parametrize(
    ("operations", "pause", "code"),
    [
        pytest.param([], 30, 0, id="in place"),
        pytest.param([("start", 1), ("stop", 0)], 30, 0, id="the peer has failed to start"),
        pytest.param([("stop", 0)], 30, 1, id="the peer has had it"),
        pytest.param([("start", 0)], 30, 1, id="the peer has it"),
        pytest.param([], 700, 1, id="a fenced peer may have had it"),
    ],
)
def test_a_restart_during_an_outage_of_the_api_succeeds_unless_a_peer_may_have_the_vips(
    bench, peer_history, operations, pause, code
):
    start(bench)
    run("stop", bench.mover)
    bench.clock.sleep(pause)
    peer_history += operations
    bench.cloud.down, began = True, bench.clock.monotonic()

    assert (start(bench), bench.has(POD1["address"])) == (code, not code)
    assert code or bench.clock.monotonic() - began < 10


@pytest.mark.usefixtures("peer_history")
def test_every_start_fails_that_leaves_a_vip_unserved(bench):
    bench.cloud.faults.append(Fault("PUT", POD1["private_ip_id"], 400, count=1000))

    assert [start(bench), start(bench)] == [1, 1]
    assert not bench.state.has_claim("main")

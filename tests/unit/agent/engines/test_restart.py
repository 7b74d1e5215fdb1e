# SPDX-License-Identifier: GPL-3.0-or-later
"""In a cluster that somebody else has built, a start succeeds only if the node serves all VIPs."""

import pytest
from cloudvip.base import process

from tests.unit.agent.engines.test_ocf import run
from tests.unit.agent.fakes import POD1
from tests.unit.agent.tapped import Fault

# Operations as (name, exit code, transition number, controller): this node's last turn, and the start that runs now.
OWN = [("monitor", 0, 5, "dc"), ("start", 193, 9, "dc")]


def history(node, operations):
    # The peer's clock is so wrong that its times say the opposite of the order.
    lines = "".join(
        f'<lrm_rsc_op operation="{name}" rc-code="{code}" transition-key="1:{number}:0:{controller}" '
        f'call-id="{-1 if code == 193 else number}" interval="{10000 * (name == "monitor" and code != 7)}" '
        f'last-rc-change="{2**32 * (number <= 5)}"/>'
        for name, code, number, controller in operations
    )
    return f'<node_state uname="{node}"><lrm_resource id="vip">{lines}</lrm_resource></node_state>'


@pytest.fixture
def histories(bench, monkeypatch):
    """The operations of the resource on this node, a, and on its peer, b."""
    operations = {"a": OWN, "b": []}
    bench.amend(foreign_engine=True)

    def answer(argv, **_):
        status = f"<status>{''.join(history(*each) for each in operations.items())}</status>"
        return (status if argv[0] == "cibadmin" else "a").encode()

    real = process.run
    tools = ("cibadmin", "crm_node")
    monkeypatch.setattr(process, "run", lambda argv, *a, **k: answer(argv) if argv[0] in tools else real(argv, *a, **k))
    return operations


def start(bench):
    return run("start", bench.mover, OCF_RESOURCE_INSTANCE="vip")[0]


@pytest.mark.parametrize(
    ("own", "peer", "pause", "code"),
    [
        pytest.param(OWN, [], 30, 0, id="in place"),
        pytest.param(OWN, [("stop", 0, 5, "dc")], 30, 0, id="the peer had it before"),
        pytest.param(OWN, [("stop", 0, 8, "old")], 30, 0, id="the peer had it under an earlier DC"),
        pytest.param(OWN, [("start", 1, 7, "dc"), ("stop", 0, 8, "dc")], 30, 0, id="the peer has failed to start"),
        pytest.param(OWN, [("stop", 0, 8, "dc")], 30, 1, id="the peer has had it"),
        pytest.param(OWN, [("start", 1, 2, "dc"), ("stop", 0, 8, "dc")], 30, 1, id="and had failed long ago"),
        pytest.param(OWN, [("start", 0, 7, "dc")], 30, 1, id="the peer has it"),
        pytest.param([("stop", 0, 7, "dc")], [("start", 0, 7, "dc")], 30, 1, id="in the transition of the stop"),
        pytest.param([OWN[0], ("start", 193, 2, "new")], [("stop", 0, 1, "new")], 30, 1, id="under a new DC"),
        pytest.param([OWN[0], ("start", 193, 2, "new")], [("stop", 0, 4, "dc")], 30, 0, id="in place under a new DC"),
        pytest.param([("monitor", 7, 8, "dc")], [("stop", 0, 7, "dc")], 30, 1, id="a cleanup has erased this turn"),
        pytest.param(OWN, [("stop", 0, 4, "")], 30, 1, id="the order is unknown"),
        pytest.param(OWN, [], 700, 1, id="a fenced peer may have had it"),
    ],
)
def test_a_restart_during_an_outage_of_the_api_succeeds_unless_a_peer_may_have_the_vips(
    bench, histories, own, peer, pause, code
):
    start(bench)
    run("stop", bench.mover)
    bench.clock.sleep(pause)
    histories.update(a=own, b=peer)
    bench.cloud.down, began = True, bench.clock.monotonic()

    assert (start(bench), bench.has(POD1["address"])) == (code, not code)
    assert code or bench.clock.monotonic() - began < 10


@pytest.mark.usefixtures("histories")
def test_every_start_fails_that_leaves_a_vip_unserved(bench):
    bench.cloud.faults.append(Fault("PUT", POD1["private_ip_id"], 400, count=1000))

    assert [start(bench), start(bench)] == [1, 1]
    assert not bench.state.has_claim("main")

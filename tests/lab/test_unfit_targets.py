# SPDX-License-Identifier: GPL-3.0-or-later
"""Every operation refuses every kind of unfit target, and uses a fit one. Unit tests guard the same table."""

import contextlib
import json

import pytest

from tests.lab.conftest import ENGINES
from tests.lab.inventories import extra
from tests.lab.turns import turn
from tests.unfit_targets import OPERATIONS, UNFIT

pytestmark = [pytest.mark.thorough, turn("unfit targets")]

REFUSED = 4
HEARD = "/var/lib/cloudvip/generation.json"
# The service would switch forwarding on again within a second.
STOP_FORWARDING = "systemctl stop cloudvip-router; sysctl -w net.ipv4.ip_forward=0"
# Only Pacemaker fences.
CASES = [(engine, name) for engine in ENGINES for name in UNFIT if (engine, name) != ("keepalived", "fencing broken")]


@contextlib.contextmanager
def dead(three, node):
    if three.engine == "pacemaker":
        # Fencing would start a member again that has vanished.
        three.lab.sh(node, "systemctl stop pacemaker corosync")
    three.lab.control.nemesis("kill", node)
    try:
        yield
    finally:
        three.lab.control.nemesis("start", node)


@contextlib.contextmanager
def refused_by_the_cloud(three, node, **call):
    three.lab.control.add_fault({"effect": "status", "status": 404, "node": node, **call})
    try:
        yield
    finally:
        three.lab.control.clear_faults()


def out_of_date(three, node):
    heard = json.dumps({"number": 999999, "digest": "newer", "vips": "newer", "node": "silent"})
    return three.damaged(node, f"echo '{heard}' > {HEARD}", f"rm {HEARD}")


DAMAGE = {
    "out of date": out_of_date,
    "in maintenance": lambda three, node: three.damaged(node, "cloudvip maintenance on", "cloudvip maintenance off"),
    "sick": lambda three, node: three.damaged(node, STOP_FORWARDING, "systemctl start cloudvip-router"),
    "fencing broken": lambda three, node: refused_by_the_cloud(three, node, method="POST", path="instances/"),
    "dead": dead,
}


def refusal(three, operation, holder, target):
    """Run an operation that would move the holder's group, and return its output, or None unless it has refused."""
    if operation == "cloudvip move":
        status, output = three.command(holder, operation)
        return output if status == REFUSED else None
    variables = {
        "move.yml": {"move_to": target},
        "remove_node.yml": {"cloudvip_removed_node": holder},
        "maintenance.yml": {"maintenance_node": holder, "maintenance_state": "on"},
    }
    play = three.play(f"playbooks/{operation}", *extra(**variables.get(operation, {})))
    return play.output if play.returncode and set(play.changed.values()) == {0} else None


@pytest.mark.rotate(pool="refusals")
@pytest.mark.rotate("engine", "name")
@pytest.mark.parametrize(("engine", "name"), CASES)
def test_a_group_moves_to_the_one_fit_node_and_then_every_operation_is_refused(three, name):
    # With equal health, both engines would choose the first standby.
    former, (unfit, fit) = three.holder, three.standbys

    with DAMAGE[name](three, unfit):
        three.lab.sh(former, "cloudvip move")
        assert three.holder == fit
        # The other standby has to be unfit too, by a cause that leaves Pacemaker its quorum.
        with out_of_date(three, former):
            claims = three.lab.sh(fit, "cloudvip history")
            said = {operation: refusal(three, operation, fit, unfit) for operation in OPERATIONS}
            assert (three.holder, three.lab.sh(fit, "cloudvip history")) == (fit, claims)
    three.wait_until_well()

    wrong = [
        f"{op}: {text and text[-1500:]}" for op, text in said.items() if not UNFIT[name].is_named(unfit, text or "")
    ]
    assert not wrong, "\n".join(wrong)


@pytest.mark.rotate(pool="refusals")
@pytest.mark.rotate("engine")
def test_a_cause_that_the_engine_does_not_see_keeps_the_group_off_a_node_but_not_at_shutdown(three):
    former, (unfit, fit) = three.holder, three.standbys

    with refused_by_the_cloud(three, unfit, method="PUT"):
        assert f"from {former} to {fit}" in three.lab.sh(former, "cloudvip move")
        three.run("playbooks/move.yml", *extra(move_to=former))
    with out_of_date(three, unfit), out_of_date(three, fit):
        assert three.command(former, "cloudvip move")[0] == REFUSED
        three.reboot(former)
        assert "a planned move" in three.lab.sh(former, "cloudvip history").splitlines()[-1]
    three.wait_until_well()

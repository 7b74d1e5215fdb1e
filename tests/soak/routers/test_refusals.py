# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs and moves that would harm the routers are refused before anything changes."""

import contextlib
import json

from tests.lab.routers.story import KEEPALIVED, PACEMAKER
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on
from tests.unfit_targets import OPERATIONS, UNFIT

REFUSED = 4
HEARD = "/var/lib/cloudvip/generation.json"
# Stop cloudvip-router first, because it would enable forwarding again within a second.
STOP_FORWARDING = "systemctl stop cloudvip-router; sysctl -w net.ipv4.ip_forward=0"


@contextlib.contextmanager
def refused_by_the_cloud(cluster, node, **call):
    cluster.control.add_fault({"effect": "status", "status": 404, "node": node, **call})
    try:
        yield
    finally:
        cluster.control.clear_faults()


def out_of_date(cluster, node):
    heard = json.dumps({"number": 999999, "digest": "newer", "vips": "newer", "node": "silent"})
    return cluster.damaged(node, f"echo '{heard}' > {HEARD}", f"rm {HEARD}")


def refusal(cluster, operation, holder, target):
    """Run an operation that would move the holder's group. Return its output if it has refused, otherwise None."""
    if operation == "cloudvip move":
        status, output = cluster.command(holder, operation)
        return output if status == REFUSED else None
    variables = {
        "move.yml": {"move_to": target},
        "remove_node.yml": {"cloudvip_removed_node": holder},
        "maintenance.yml": {"maintenance_node": holder, "maintenance_state": "on"},
    }
    play = cluster.play(f"playbooks/{operation}", *extra(**variables.get(operation, {})))
    return play.output if play.returncode and set(play.changed.values()) == {0} else None


@on(KEEPALIVED)
def test_a_routed_network_that_would_cut_the_nodes_off_from_ssh_or_the_cloud_api_is_refused(cluster):
    cluster.vips[1]["networks"].append({"name": "greedy", "destination": "198.18.0.0/15"})

    play = cluster.play("playbooks/vips.yml")

    assert set(play.changed.values()) == {0}
    assert "which is where this run's SSH comes from" in play.output
    assert "which is the cloud's service " in play.output


@on(PACEMAKER)
def test_a_cib_that_would_stop_resources_is_refused_before_a_node_changes(cluster):
    refused = cluster.play("site.yml", *extra(cloudvip_linger=False, pacemaker_properties={"stop-all-resources": True}))

    assert "would stop" in refused.output
    assert set(refused.changed.values()) == {0}


@on(PACEMAKER)
def test_a_move_picks_the_only_standby_that_could_serve_and_is_refused_if_there_is_none(cluster):
    # With equal health, both engines would choose the first standby.
    former, (unfit, fit) = cluster.holder, cluster.standbys

    with cluster.damaged(unfit, STOP_FORWARDING, "systemctl start cloudvip-router"):
        cluster.sh(former, "cloudvip move")
        assert cluster.holder == fit
        # The other standby has to be unfit too, by a cause that leaves Pacemaker its quorum.
        with out_of_date(cluster, former):
            claims = cluster.sh(fit, "cloudvip history")
            output = {operation: refusal(cluster, operation, fit, unfit) for operation in OPERATIONS}
            assert (cluster.holder, cluster.sh(fit, "cloudvip history")) == (fit, claims)
    cluster.wait_until_well()

    wrong = [
        f"{op}: {text and text[-1500:]}" for op, text in output.items() if not UNFIT["sick"].is_named(unfit, text or "")
    ]
    assert not wrong, "\n".join(wrong)


@on(KEEPALIVED)
def test_a_planned_move_avoids_nodes_that_could_not_take_over_unless_the_holder_is_shutting_down(cluster):
    former, (unfit, fit) = cluster.holder, cluster.standbys

    with refused_by_the_cloud(cluster, unfit, method="PUT"):
        assert f"from {former} to {fit}" in cluster.sh(former, "cloudvip move")
        cluster.run("playbooks/move.yml", *extra(move_to=former))
    with out_of_date(cluster, unfit), out_of_date(cluster, fit):
        assert cluster.command(former, "cloudvip move")[0] == REFUSED
        cluster.reboot(former)
        assert "a planned move" in cluster.sh(former, "cloudvip history").splitlines()[-1]
    cluster.wait_until_well()

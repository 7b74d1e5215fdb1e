# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run does, and refuses, if a node has kept its name and has a new address."""

from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.absence import dropped_peers
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.new_address import units_to_stop

from tests.unit.plugins.action.acting import said

KNOWN, NEW = {"n1": "192.0.2.11", "n2": "192.0.2.12"}, "192.0.2.22"


def fact(machine, address, engine="keepalived"):
    members = {node: {"instance_id": f"machine of {node}"} for node in KNOWN}
    site = {"engine": engine, "addresses": KNOWN, "members": members}
    return {"cloudvip_vnic": {"instance_id": f"machine of {machine}", "vnics": [{"private_ip": address}], "site": site}}


def stopped(address, engine="keepalived", machine="n2", holds=False, runs=True, present=KNOWN):
    def command(argv):
        return {"rc": 0 if runs else 3} if argv[0] == "systemctl" else said({"groups": {"main": {"claimed": holds}}})

    task = SimpleNamespace(node="n2", variables={"ansible_facts": fact(machine, address, engine)}, command=command)
    task.in_play = lambda _nodes: list(present)
    return units_to_stop(task, {"nodes": list(KNOWN), "addresses": {**KNOWN, "n2": address}})


@pytest.mark.parametrize(
    ("engine", "units"),
    [
        ("keepalived", [{"name": "keepalived.service", "enabled": False}]),
        ("pacemaker", [{"name": "pacemaker.service", "enabled": False}, {"name": "corosync.service"}]),
        ("external", []),
    ],
)
def test_the_engine_stops_only_on_a_node_with_a_new_address(engine, units):
    assert stopped(NEW, engine) == units
    assert stopped(KNOWN["n2"], engine, holds=True) == []


def test_a_new_address_of_the_holder_is_refused_until_its_engine_has_stopped():
    with pytest.raises(RefusalError, match=r"expected 192\.0\.2\.12, as it holds .* 'systemctl stop keepalived"):
        stopped(NEW, holds=True)

    assert stopped(NEW, holds=True, runs=False)


def test_a_new_address_is_refused_while_another_node_is_absent():
    with pytest.raises(RefusalError, match="while n1 is absent"):
        stopped(NEW, present=["n2"])

    assert stopped(KNOWN["n2"], present=["n2"]) == []


def test_a_node_with_another_nodes_ip_address_is_refused_unless_it_is_that_same_machine():
    with pytest.raises(RefusalError, match=r"the cluster knows n1 at 192\.0\.2\.11"):
        stopped(KNOWN["n1"])

    assert stopped(KNOWN["n1"], machine="n1") == []


@pytest.mark.parametrize(("machine", "looked_for"), [("n2", {}), ("a stranger", {"n2": KNOWN["n2"]})])
def test_a_nodes_old_ip_address_is_checked_for_a_running_keepalived_only_if_the_machine_was_replaced(
    machine, looked_for
):
    facts = {"n1": fact("n1", KNOWN["n1"]), "n2": fact(machine, NEW)}

    assert dropped_peers(list(facts), {node: {"ansible_facts": each} for node, each in facts.items()}, []) == looked_for

# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes with Pacemaker: splits, stalls and a late address. The numbers are the failure modes of ../README.md."""

import time

import pytest

from tests.lab.pair.story import PACEMAKER
from tests.lab.support import engines
from tests.lab.support.engines import AGENT
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on


@on(PACEMAKER)
def test_a_node_joins_although_its_ip_address_is_configured_after_pacemakers_start(cluster):
    """The host name differs from the inventory's, so corosync can identify the node only by its address."""
    node = cluster.standby
    (vnic,) = cluster.control.status().node(node).vnics
    # The kernel deletes the route together with the address.
    route = cluster.sh(node, "ip route show default").strip()
    cluster.sh(node, f"systemctl stop pacemaker corosync; hostname web2; ip address del {vnic.address}/24 dev ens3")
    cluster.sh(node, "systemctl start pacemaker", check=False)
    assert "active" not in cluster.sh(node, "systemctl is-active pacemaker", check=False).split()

    cluster.sh(node, f"ip address add {vnic.address}/24 dev ens3 && ip route add {route}")

    wait_until(f"{node} to join", lambda: node in cluster.sh(cluster.holder, "crm_node --partition").split(), 60)
    cluster.sh(node, f"hostname {node}")


@on(PACEMAKER)
def test_05_the_halves_of_a_split_do_not_keep_taking_the_vip_from_each_other(cluster, lab):
    old, new = cluster.holder, cluster.standby
    cluster.hit("partition", old)
    cluster.wait_for_move(old, 10)

    # The old holder learns of the takeover only from its next audit. Pacemaker then tries to start the group again.
    engines.audit(cluster, old)
    assert lab.addresses(old).isdisjoint(cluster.vip_ids)
    wait_until("a refused start", lambda: "start" in engines.failures(cluster, old))
    assert "if the other node is off: cloudvip claim" in cluster.sh(old, "cloudvip doctor", check=False)
    assert engines.audit(cluster, new).code == 0
    assert cluster.moves() == [f"cv-{new}-ens3"]

    # After the split has healed, the standby must not mistake the holder's death for the same split.
    cluster.heal()
    cluster.wait_until_well()
    holder = cluster.holder
    cluster.hit("kill", holder)
    cluster.wait_for_move(holder, 10)


@on(PACEMAKER)
@pytest.mark.timed
def test_06_a_short_stall_moves_nothing(cluster):
    for seconds in (0.2, 0.5):
        cluster.hit("freeze", cluster.holder)
        time.sleep(seconds)
        cluster.heal()
        assert cluster.stays(3)
    assert cluster.moves() == []


@on(PACEMAKER)
def test_the_agent_passes_ocf_tester(cluster):
    # ocf-tester stops the group without Pacemaker, and its packages stay installed.
    cluster.spoil()
    node = cluster.holder
    cluster.sh(node, "apt-get install --yes --no-install-recommends resource-agents libxml2-utils")
    cluster.sh(node, "crm_attribute --name maintenance-mode --update true && crm_resource --wait")
    try:
        output = cluster.sh(node, f"ocf-tester -n test -o group=main {AGENT} 2>&1", check=False)
    finally:
        cluster.sh(node, "crm_attribute --name maintenance-mode --delete")

    assert f"{AGENT} passed all tests" in output, output
    cluster.wait_until_well()

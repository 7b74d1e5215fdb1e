# SPDX-License-Identifier: GPL-3.0-or-later
"""A node is renamed, returns with an old configuration, or has a VRRP instance of the user's."""

from lab.probe import Probe, plan_targets
from tests.lab.pair.story import BOTH, KEEPALIVED, PACEMAKER
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import without_a_gap

OWN = "10.10.1.77"
# The last line runs the command that the role's file recommends.
ADD = f"""cd /etc/keepalived/conf.d; cat > own.conf <<END
vrrp_instance own {{
    interface $(ip -o -4 address show to 10.10.1.0/24 scope global | cut -d' ' -f2 | head -1)
    virtual_router_id 7
    virtual_ipaddress {{
        {OWN}
    }}
}}
END
sed -n 's/^# After a change://p' cloudvip.conf | sh"""


@on(*BOTH)
def test_the_holder_is_renamed_without_a_lost_packet_and_takes_over_afterwards(cluster):
    cluster.spoil()
    node, successor = cluster.holder, cluster.standby
    cluster.hosts = {"renamed" if name == node else name: host for name, host in cluster.hosts.items()}

    with without_a_gap(cluster) as clients:
        cluster.sh(node, "cloudvip maintenance on")
        clients.wait_for(successor)
    with Probe(plan_targets(cluster.control.status())) as probe:
        if cluster.engine == "pacemaker":
            refused = cluster.play("site.yml")
            assert "'Rename a node'" in " ".join(refused.output.split()), refused.failure
            cluster.sh(node, f"systemctl stop {cluster.units}")
        run = cluster.run("site.yml")
        cluster.sh(node, "cloudvip maintenance off")
        wait_until("the renamed node to be ready", lambda: cluster.succeeds(node, "cloudvip doctor"), 120)

    assert {probe.measure(target).lost for target in probe.targets} == {0}
    assert f"node {node} renamed to renamed" in " ".join(run.output.split())
    assert set(cluster.run("site.yml").changed.values()) == {0}
    cluster.cut_the_power()
    assert cluster.holder == node


@on(PACEMAKER)
def test_a_machine_that_was_replaced_comes_back_and_the_vip_loses_no_packet(cluster, traffic):
    """The machine is off while the holder's corosync.conf replaces it, and then boots with its old configuration."""
    cluster.spoil()
    holder, node = cluster.holder, cluster.standby
    (vnic,) = cluster.control.status().node(node).vnics
    cluster.hit("kill", node)
    edit = f"s/name: {node}/name: n9/; s/nodeid: {node[-1]}/nodeid: 9/; s/{vnic.address}/10.10.1.99/"
    cluster.sh(holder, f"sed -i '{edit}' /etc/corosync/corosync.conf && corosync-cfgtool -R")
    cluster.heal()
    wait_until("its corosync", lambda: cluster.sh(node, "systemctl is-active corosync", check=False) == "active\n", 60)

    cluster.run("site.yml")

    assert traffic.lost() == {}
    cluster.wait_until_well()


@on(KEEPALIVED)
def test_doctor_an_engine_switch_and_a_teardown_leave_the_users_vrrp_instance_alone(cluster, lab):
    cluster.spoil()
    node = cluster.standby
    cluster.sh(node, ADD)
    wait_until("its address", lambda: OWN in lab.addresses(node))

    assert OWN not in cluster.sh(node, "cloudvip doctor")
    for playbook, variables in (
        ("site.yml", extra(cloudvip_engine="pacemaker")),
        ("playbooks/teardown.yml", extra(cloudvip_teardown="pair")),
    ):
        refused = cluster.play(playbook, *variables)
        assert f"would stop vrrp_instance own: {OWN}. " in refused.output
        assert set(refused.changed.values()) == {0}

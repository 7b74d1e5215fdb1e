# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks on a running cluster: VIPs come and go, and manual changes are repaired."""

import re

from tests.lab.oci.story import DEMO, NEW_VIP
from tests.lab.support import engines
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on
from tests.lab.support.traffic import ask, without_loss


@builds(DEMO)
def test_a_vip_is_removed_and_the_others_lose_no_packet(cluster):
    address = NEW_VIP["address"]

    with without_loss(cluster, without=[address]):
        cluster.converge()

    assert cluster.ids() == {vip: each for vip, each in cluster.vip_ids.items() if vip != address}
    assert cluster.carriers(address) == []
    # vips.yml must leave the same state as site.yml would.
    again = cluster.run("site.yml")
    assert set(again.changed.values()) == {0}, again.output
    assert "WARNING" not in again.output


@on(DEMO)
def test_the_firewall_runs_on_every_node_and_blocks_an_unlisted_port(cluster):
    for node in cluster.nodes:
        assert "cloudvip-peers" in cluster.sh(node, "firewall-cmd --get-policies")
    cluster.sh("vr1", "systemd-run --unit=stranger python3 /usr/local/lib/lab/echo.py --port 5300")
    try:
        wait_until("the port to be open", lambda: cluster.sh("vr1", "ss -Hlun sport = 5300"))
        assert ask("pod1-client", "10.0.0.5") == "vr1"
        assert ask("pod1-client", "10.0.0.5", port=5300) is None
    finally:
        cluster.sh("vr1", "systemctl stop stranger")


@on(DEMO)
def test_a_run_repairs_manual_changes_on_the_nodes_and_check_mode_then_predicts_nothing(cluster):
    first, second = cluster.standbys
    units = "pacemaker firewalld cloudvip-token.timer cloudvip-interfaces.timer cloudvip-history.path"
    files = (
        "/etc/sysctl.d/zz-cloudvip.conf /etc/apt/apt.conf.d/52cloudvip-updates "
        "/etc/firewalld/policies/cloudvip-peers.xml /etc/systemd/system/corosync.service.d/cloudvip.conf"
    )
    look = (
        f"systemctl show -p Id,ActiveState,UnitFileState {units}; cat {files}; "
        "sysctl net.ipv4.ip_forward; apt-mark showmanual"
    )
    before = {node: cluster.sh(node, look) for node in (first, second)}
    cluster.sh(first, f"systemctl disable {units} && echo | tee --append {files}")
    cluster.sh(second, "systemctl stop 'cloudvip-*.timer' && sysctl net.ipv4.ip_forward=0 && apt-mark auto pcs procps")

    cluster.run("site.yml")

    assert {node: cluster.sh(node, look) for node in before} == before
    preview = cluster.run("site.yml", "--check", "--diff")
    assert preview.changed == dict.fromkeys(cluster.nodes, 0), preview.output


@on(DEMO)
def test_a_new_vip_that_the_cloud_refuses_to_assign_stays_pending_and_the_other_vips_lose_no_packet(
    cluster, lab, traffic
):
    holder, address = cluster.holder, NEW_VIP["address"]
    known = "|".join(map(re.escape, cluster.vip_ids.values()))
    # The trial would take a 404 for a missing permission, and end the run before the first claim.
    cluster.fault("status", service="api", method="PUT", path=f"/privateIps/(?!{known})", status=400, node=holder)

    cluster.vips.append(NEW_VIP)
    play = cluster.play("site.yml", *extra(vip_agent_verify_timeout=6))

    assert address in play.output.rpartition("fatal")[2]
    status = engines.vip_states(cluster, holder)
    assert "400 InvalidParameter" in status[address]["pending"]
    assert {(status[vip]["pending"], status[vip]["cloud"]) for vip in cluster.vip_ids} == {(None, "here")}
    assert lab.holders().get(address) != holder
    cluster.control.clear_faults()
    assert engines.audit(cluster, holder).code == 0
    assert lab.holders()[address] == holder
    assert cluster.moves() == [f"cv-{holder}-ens5"]
    assert traffic.lost() == {}
    cluster.wait_until_well()

# SPDX-License-Identifier: GPL-3.0-or-later
"""status.yml and doctor report manual damage to the routers, and the remedy that they name works."""

import re

from tests.lab.routers.story import ALLOWED_PATHS, KEEPALIVED, PACEMAKER, reachable
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on

FENCE = "crm_resource --resource cloudvip-fence"
# Commands that keep a disk from failing over to a node, each with the text that status.yml must then print.
DISK_DAMAGE = {
    "crm_resource --resource cloudvip.services.files --ban --node {}": "is banned from this node",
    "pcs constraint location cloudvip.service.disk rule score=-INFINITY '#uname' eq {}": "cloudvip.service.disk",
    "pcs stonith delete cloudvip-fence": "no device that fences",
    f"{FENCE} --meta --set-parameter target-role --parameter-value Stopped": "no device that fences",
    "crm_attribute --name stonith-enabled --update false": "a disk could run on two nodes",
}


@on(KEEPALIVED)
def test_six_random_manual_changes_to_units_sysctls_and_routes_are_each_repaired_or_reported(cluster, lab):
    cluster.write_inventory()
    picks = ("--count", "6", "--seed", "1", "--only", "unit cloudvip-|setting|: route |rule \\w+:")

    output = lab.run("sweep", "--play", f"-i {cluster.inventory}", *picks).stdout

    assert output.splitlines()[-1].startswith("6 things"), output


@on(PACEMAKER)
def test_a_disabled_router_unit_is_reported_and_the_node_still_boots_with_its_nftables_rules(cluster):
    with cluster.damaged(
        cluster.standby, "systemctl disable cloudvip-router", "systemctl enable cloudvip-router"
    ) as node:
        output = cluster.verdict()
        assert "All is well" not in output
        assert "systemctl enable --now cloudvip-router.service" in output

        cluster.reboot(node)
        cluster.wait_for_connections(0)
        assert cluster.sh(node, "nft list table inet cloudvip")


@on(PACEMAKER)
def test_status_reports_a_deleted_oci_route_and_a_blocking_firewalld_zone_and_a_run_repairs_both(cluster, lab):
    cluster.spoil()
    node = cluster.standby
    lab.network().update_route_table(cluster.settings["route_tables"]["customer3"], {"routeRules": []})
    output = cluster.verdict()
    assert "All is well" not in output
    assert "add the route to 172.16.0.0/12" in output
    without_login = extra(cloudvip_oci_config_file="/nonexistent")
    assert "Not examined: the routes" in cluster.run("playbooks/status.yml", *without_login).output

    cluster.sh(node, "for how in '' --permanent; do firewall-cmd $how --zone=dmz --change-interface=ens6; done")
    status = cluster.status(node)
    assert not status["would_take_over"]
    assert "routed through ens6 is dropped" in str(status["reasons"])

    cluster.run("site.yml")
    moved = cluster.run("playbooks/move.yml", *extra(move_group="main", move_to=node)).output

    assert (cluster.holder, reachable()) == (node, ALLOWED_PATHS)
    assert [word for word in ("warning", "Waiting", "All is well") if word in moved] == ["All is well"], moved[-3000:]


@on(PACEMAKER)
def test_status_reports_a_standby_that_could_not_start_a_shared_disk_resource_and_prints_a_working_fix(
    cluster, lab, subtests
):
    cluster.settings["cloudvip_services"] = [{"name": "disk", "agent": "ocf:heartbeat:Dummy", "group": "files"}]
    cluster.vips.append({"name": "files", "address": "172.20.136.141/28", "group": "files"})
    cluster.run("site.yml")
    node = next(node for node in cluster.nodes if node != lab.holders()["172.20.136.141"])

    for damage, named in DISK_DAMAGE.items():
        with subtests.test(damage):
            cluster.sh(node, damage.format(node))
            output = cluster.verdict()
            assert "All is well" not in output
            assert named in output

            remedy = re.search("-> (.*)", output)[1]
            if "playbook" in remedy:
                cluster.run("site.yml")
            else:
                # The remedy only shows a constraint of the user's, who then deletes it.
                cluster.sh(node, remedy.replace("cibadmin --query", "cibadmin --delete"))
            cluster.wait_until_well()

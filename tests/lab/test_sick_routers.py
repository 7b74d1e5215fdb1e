# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict names the damage that somebody has done to routers with Pacemaker, and its remedy works."""

import re

import pytest

from tests.lab.inventories import extra
from tests.lab.routers import DROP, EVERYTHING, UNDROP

pytestmark = [pytest.mark.thorough, pytest.mark.parametrize("engine", ["pacemaker"])]
# Unit tests of the doctor, of the units and of the CIB's proof guard the logic of these.
variant = pytest.mark.rotate(pool="variants")

FENCE = "crm_resource --resource cloudvip-fence"


@variant
def test_a_cib_that_would_do_harm_is_refused_before_a_node_gets_its_configuration(three):
    refused = three.play("site.yml", *extra(cloudvip_linger=False, pacemaker_properties={"stop-all-resources": True}))

    assert "would stop" in refused.output
    assert set(refused.changed.values()) == {0}


@variant
def test_a_disabled_unit_is_not_well_and_the_node_boots_with_its_isolation(three):
    with three.damaged(three.standby, "systemctl disable cloudvip-router", "systemctl enable cloudvip-router") as node:
        said = three.verdict()
        assert "All is well" not in said
        assert "systemctl enable --now cloudvip-router.service" in said

        three.reboot(node)
        three.wait_until_known(0)
        assert three.lab.sh(node, "nft list table inet cloudvip")


def test_a_node_in_maintenance_repairs_nothing_and_stays_there_if_its_proof_fails(three):
    node = three.standby
    three.lab.sh(node, "cloudvip maintenance on && sysctl net.ipv4.ip_forward=0")
    with three.damaged(node, DROP, UNDROP):
        # Outside of maintenance, the repair takes at most 5 s.
        assert three.stays(8)
        assert three.lab.sh(node, "sysctl -n net.ipv4.ip_forward") == "0\n"
        status, output = three.command(node, "cloudvip maintenance off")

    assert (status, "docker" in output, "stays in maintenance" in output) == (1, True, True), output
    assert three.status(node)["maintenance"]
    three.lab.sh(node, "cloudvip maintenance off")


@variant
def test_a_deleted_route_rule_and_a_stricter_zone_are_not_well_and_the_playbook_repairs_both(three):
    three.spoil()
    node = three.standby
    three.lab.network().update_route_table(three.settings["route_tables"]["customer3"], {"routeRules": []})
    said = three.verdict()
    assert "All is well" not in said
    assert "add the route to 172.16.0.0/12" in said
    without_login = extra(cloudvip_oci_config_file="/nonexistent")
    assert "Not examined: the routes" in three.run("playbooks/status.yml", *without_login).output

    three.lab.sh(node, "for how in '' --permanent; do firewall-cmd $how --zone=dmz --change-interface=ens6; done")
    status = three.status(node)
    assert not status["would_take_over"]
    assert "routed through ens6 is dropped" in str(status["reasons"])

    three.run("site.yml")
    moved = three.run("playbooks/move.yml", *extra(move_group="main", move_to=node)).output

    assert (three.holder, three.reached()) == (node, EVERYTHING)
    assert [word for word in ("warning", "Waiting", "All is well") if word in moved] == ["All is well"], moved[-3000:]


@variant
@pytest.mark.rotate("damage", "named")
@pytest.mark.parametrize(
    ("damage", "named"),
    [
        ("crm_resource --resource cloudvip.services.files --ban --node {}", "is banned from this node"),
        ("pcs constraint location cloudvip.service.disk rule score=-INFINITY '#uname' eq {}", "cloudvip.service.disk"),
        ("pcs stonith delete cloudvip-fence", "no device that fences"),
        (f"{FENCE} --meta --set-parameter target-role --parameter-value Stopped", "no device that fences"),
        ("crm_attribute --name stonith-enabled --update false", "a disk could run on two nodes"),
    ],
    ids=["ban", "rule", "no device", "disabled device", "no fencing"],
)
def test_a_disk_that_would_not_fail_over_is_not_well_and_the_remedy_works(three, damage, named):
    three.spoil()
    three.settings["cloudvip_services"] = [{"name": "disk", "agent": "ocf:heartbeat:Dummy", "group": "files"}]
    three.settings["cloudvip_vips"].append({"name": "files", "address": "172.20.136.141/28", "group": "files"})
    three.run("site.yml")
    node = next(node for node in three.nodes if node != three.lab.holders()["172.20.136.141"])

    three.lab.sh(node, damage.format(node))
    said = three.verdict()
    assert "All is well" not in said
    assert named in said

    remedy = re.search("-> (.*)", said)[1]
    if "playbook" in remedy:
        three.run("site.yml")
    else:
        three.lab.sh(node, remedy)
    three.wait_until_well()

# SPDX-License-Identifier: GPL-3.0-or-later
"""What the verdict and the engine make of routers that somebody has damaged. Each test leaves the cluster well."""

import contextlib
import re
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.leaks import watched
from tests.lab.routers import EVERYTHING
from tests.lab.standing import Cluster

pytestmark = pytest.mark.thorough

DROP = "nft 'add table ip docker; add chain ip docker forward { type filter hook forward priority 0; policy drop; }'"
UNDROP = "nft delete table ip docker"
DISK = {"name": "disk", "agent": "ocf:heartbeat:Dummy", "group": "files"}
FENCE = "crm_resource --resource cloudvip-fence"


@pytest.fixture(scope="module")
def built(lab, request, tmp_path_factory):
    cluster = Cluster(lab, tmp_path_factory.mktemp("routers"), 3, request.param)
    if request.param == "pacemaker":
        cluster.settings |= {"cloudvip_fencing": "oci", "cloudvip_services": [DISK]}
        cluster.settings["cloudvip_vips"].append({"name": "files", "address": "172.20.136.141/28", "group": "files"})
    lab.down()
    lab.run("up", "--topology", "customers")
    cluster.run("site.yml")
    yield cluster
    lab.down()


@pytest.fixture
def routers(built):
    built.forget_moves()
    built.wait_until_well()
    return built


both = pytest.mark.parametrize("built", ["pacemaker", "keepalived"], indirect=True)
pacemaker = pytest.mark.parametrize("built", ["pacemaker"], indirect=True)


@pacemaker
def test_a_stricter_zone_that_cuts_a_pod_off_is_not_well_and_the_playbook_opens_it(routers):
    node = routers.standby
    routers.lab.sh(node, "for how in '' --permanent; do firewall-cmd $how --zone=dmz --change-interface=ens6; done")
    said = routers.verdict()
    routers.run("site.yml")
    routers.run("playbooks/move.yml", *extra(move_group="main", move_to=node))

    assert "All is well" not in said
    assert "routed through ens6 is dropped" in said
    assert routers.reached() == EVERYTHING


@pacemaker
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
def test_a_disk_that_would_not_fail_over_is_not_well_and_the_remedy_works(routers, damage, named):
    node = next(node for node in routers.nodes if node != routers.lab.holders()["172.20.136.141"])
    saved = "cibadmin --query --scope configuration > /tmp/saved.xml"
    restore = "cibadmin --replace --scope configuration --xml-file /tmp/saved.xml"

    with routers.damaged(node, f"{saved}; {damage.format(node)}", restore):
        said = routers.verdict()
        assert "All is well" not in said
        assert named in said

        remedy = re.search("-> (.*)", said)[1]
        if "playbook" in remedy:
            routers.run("site.yml")
        else:
            routers.lab.sh(node, remedy)
        routers.wait_until_well()


@pacemaker
def test_a_cib_that_would_do_harm_is_refused_before_a_node_gets_its_configuration(routers):
    refused = routers.play("site.yml", *extra(cloudvip_linger=False, pacemaker_properties={"stop-all-resources": True}))

    assert "would stop" in refused.output
    assert set(refused.changed.values()) == {0}


@pacemaker
def test_a_deleted_route_rule_is_not_well_and_without_a_login_the_status_says_what_it_has_not_seen(routers):
    routers.lab.network().update_route_table(routers.settings["route_tables"]["customer3"], {"routeRules": []})
    said = routers.verdict()
    blind = routers.run("playbooks/status.yml", *extra(cloudvip_oci_config_file="/nonexistent")).output
    routers.run("playbooks/vips.yml")

    assert "All is well" not in said
    assert "add the route to 172.16.0.0/12" in said
    assert "Not examined: the routes" in blind
    assert routers.verdict().strip().endswith("All is well: each node would take over.")


@pacemaker
def test_a_disabled_unit_is_not_well_and_the_node_boots_with_its_isolation(routers):
    with routers.damaged(
        routers.standby, "systemctl disable cloudvip-router", "systemctl enable --now cloudvip-router"
    ) as node:
        said = routers.verdict()
        assert "All is well" not in said
        assert "systemctl enable --now cloudvip-router.service" in said

        routers.lab.run("power", "off", node)
        routers.lab.run("power", "on", node)
        routers.wait_until_known(0)


@pacemaker
def test_forwarding_that_is_off_on_one_interface_is_switched_on_again(routers):
    switch = "sysctl -w net.ipv4.conf.ens6.forwarding="
    with routers.damaged(routers.holder, switch + "0", switch + "1"):
        wait_until("the repair", lambda: routers.reached() == EVERYTHING, 8)


@pacemaker
def test_no_packet_leaks_and_no_connection_is_lost_in_flushes_and_restarts_of_the_firewall(routers, tell):
    holder = routers.holder
    with routers.held(50) as connections, watched() as leaks:
        for _ in range(20):
            for command in ("nft flush ruleset", "systemctl restart firewalld", "firewall-cmd --reload"):
                routers.lab.sh(holder, command)
                assert connections.survival().survived == 50

    tell(str(leaks))
    assert (leaks.between_customers, leaks.untranslated, routers.holder) == (0, 0, holder)
    assert leaks.translated > 1000


@pacemaker
def test_a_connection_that_is_older_than_its_timeout_keeps_that_timeout_in_a_move(routers):
    timeout = "sysctl -w net.netfilter.nf_conntrack_tcp_timeout_established="
    with contextlib.ExitStack() as stack:
        for node in routers.nodes:
            stack.enter_context(routers.damaged(node, timeout + "100", timeout + "432000"))
        connections, end = stack.enter_context(routers.held(5)), time.monotonic() + 105
        wait_until("their old age", lambda: connections.survival().survived and time.monotonic() > end, 120)

        routers.lab.sh(routers.holder, "cloudvip move main")
        listed = routers.lab.sh(routers.holder, "grep 'ESTABLISHED.*dst=172.16.1.10' /proc/net/nf_conntrack")

    assert min(int(line.split()[4]) for line in listed.splitlines()) > 70


@both
def test_a_healthy_move_raises_no_alarm(routers):
    said = routers.run("playbooks/move.yml", *extra(move_group="main")).output

    assert "warning" not in said
    assert "Waiting" not in said
    assert "All is well" in said


@both
def test_a_standby_that_drops_everything_is_the_last_choice(routers):
    # Both engines would choose the first standby.
    with routers.damaged(routers.standby, DROP, UNDROP) as sick:
        assert not routers.status(sick)["would_take_over"]
        assert routers.stays(5)

        old = routers.cut_the_power()
        chosen = routers.holder
        routers.lab.run("power", "on", old, check=False)

    assert chosen != sick


@both
def test_a_defect_of_all_nodes_moves_nothing_and_the_first_node_that_is_repaired_gets_the_group(routers):
    with contextlib.ExitStack() as stack:
        for node in routers.nodes:
            stack.enter_context(routers.damaged(node, DROP, UNDROP))
        assert routers.stays(25)

        *_, repaired = (node for node in routers.nodes if node != routers.holder)
        routers.lab.sh(repaired, UNDROP)
        wait_until("a move", lambda: routers.holder == repaired)
        wait_until("answers", lambda: routers.reached() == EVERYTHING)

        assert "not take over: forwarding" in routers.lab.sh(repaired, "cloudvip move main 2>&1", check=False)
        assert routers.holder == repaired


@both
def test_a_holder_whose_pod_interface_has_lost_its_address_gives_way(routers):
    lose = (
        "systemctl stop cloudvip-interfaces.timer; ip -4 -oneline address show ens6 | grep -o '[0-9.]*/28' > /tmp/own"
    )
    back = "ip address add $(cat /tmp/own) dev ens6; systemctl start cloudvip-interfaces.timer"

    with routers.damaged(routers.holder, f"{lose}; ip -4 address flush dev ens6", back) as old:
        wait_until("a move", lambda: routers.holder not in (old, None))
        wait_until("answers", lambda: routers.reached() == EVERYTHING)
        wait_until("the reason", lambda: "has lost the node's own address" in routers.lab.sh(old, "cloudvip history"))


@both
def test_a_planned_move_is_refused_while_no_target_has_the_connections(routers):
    holder, units = routers.holder, "$(ls /etc/systemd/system/multi-user.target.wants | grep cloudvip-conntrackd)"
    with routers.held(50) as connections:
        with contextlib.ExitStack() as stack:
            for node in set(routers.nodes) - {holder}:
                stack.enter_context(routers.damaged(node, f"systemctl stop {units}", f"systemctl start {units}"))
                wait_until(
                    "its report", lambda n=node: "does not answer" in routers.status(n)["connections"]["problem"]
                )

            assert "move_force=true" in routers.play("playbooks/move.yml", *extra(move_group="main")).output
            assert "--force" in routers.lab.sh(holder, "cloudvip move main 2>&1", check=False)
            assert "would lose its connections" in routers.verdict()
            assert routers.holder == holder

        routers.lab.sh(holder, "cloudvip move main")
        assert connections.survival().survived == 50


@both
def test_no_packet_leaks_in_a_teardown_or_after_it(routers):
    with watched() as leaks:
        routers.run("playbooks/teardown.yml", *extra(cloudvip_teardown="vrouters"))

    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    assert {routers.lab.sh(node, "sysctl -n net.ipv4.conf.ens5.forwarding") for node in routers.nodes} == {"0\n"}

# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes fence each other through the cloud's API, because their disk must never be used by both."""

import functools
import re
import time
import xml.etree.ElementTree as ET

import pytest
import yaml

from tests.lab.services.story import DISK, DISK_STATE, FENCED, SLOW_POWER_OFF, disk_users, split
from tests.lab.support.inventories import extra
from tests.lab.support.lab import ROOT, wait_until
from tests.lab.support.last_node import FORCE
from tests.lab.support.recipe import builds, on

LATE = "/etc/systemd/system/corosync.service.d/late.conf"
STARTED = "/run/database-started"
DATABASE = f"[Service]\\nExecStartPre=/usr/bin/touch {STARTED}\\nExecStart=/usr/bin/sleep infinity\\n"
CRM_MON = "crm_mon --one-shot"
LEFT = 'crmd="offline" join="down" expected="down"'


def refuses(cluster, node, since):
    """Return whether a node's fence agent has refused to power off its peer because of maintenance."""
    output = cluster.sh(node, f"journalctl --since=@{since} --unit=pacemaker --grep='in maintenance'", check=False)
    return "fence_cloudvip" in output


@builds(FENCED)
def test_fencing_and_a_disk_are_added_without_a_lost_packet(cluster, traffic):
    cluster.converge()

    assert traffic.lost() == {}
    cluster.wait_until_well()


@on(FENCED)
@pytest.mark.parametrize("before", [":", "crm_attribute --name maintenance-mode --update false"])
def test_the_roles_stop_tasks_keep_pacemaker_from_fencing_a_holder_that_leaves_with_active_resources(cluster, before):
    pause = yaml.safe_load((ROOT / "roles/pacemaker/tasks/stop.yml").read_text())[1]["ansible.builtin.shell"]["cmd"]
    holder = cluster.holder
    # The state that support/stopping.py describes. `crm_simulate --node-down` would also delete the resources' history.
    cib = ET.fromstring(cluster.sh(holder, "cibadmin --query"))
    state = cib.find(f"status/node_state[@uname='{holder}']").attrib
    leave = f"""cibadmin --delete --xpath "//node_state[@uname='{holder}']/transient_attributes"
        cibadmin --modify --xml-text '<node_state id="{state["id"]}" {LEFT}/>'
        crm_attribute --node {holder} --lifetime reboot --name shutdown --update 1"""

    def actions_after(command):
        on_a_copy = "set -e; cibadmin --query >/run/copy.xml; export CIB_file=/run/copy.xml"
        plan = cluster.sh(holder, f"{on_a_copy}; {before}; ({command}); {leave}; crm_simulate -x $CIB_file --run")
        return re.findall(r"\* (Fence|Start|Stop|Move) ", plan)

    assert "Fence" in actions_after(":")
    assert actions_after(pause) == []


@on(FENCED)
def test_in_a_network_split_the_holder_keeps_serving_and_the_fenced_standby_rejoins(cluster):
    split(cluster, SLOW_POWER_OFF)


@on(FENCED)
@pytest.mark.parametrize("pacemaker", ["running", "stopped"])
def test_a_node_in_maintenance_fences_its_peer_only_when_forced_and_starts_the_shared_disk_afterwards(
    cluster, pacemaker
):
    holder, last = cluster.holder, cluster.standby
    cluster.sh(last, "cloudvip maintenance on && stonith_admin --cleanup --history '*'")
    if pacemaker == "stopped":
        cluster.sh(last, "systemctl stop pacemaker corosync")
    cluster.hit("freeze", holder)
    if pacemaker == "running":
        wait_until(
            "an attempt to fence", lambda: cluster.powered_off() or "Failed Fencing" in cluster.sh(last, CRM_MON), 60
        )
    assert cluster.powered_off() == []
    cluster.fault("slow_power", delay_s=5)

    cluster.sh(last, FORCE)

    wait_until("the service", lambda: cluster.sh(last, f"ls {DISK_STATE}", check=False), 60)
    assert (cluster.powered_off(), cluster.holder) == ([holder], last)


@on(FENCED)
@pytest.mark.causes_failures
def test_doctor_reports_a_resource_agents_failed_start_until_a_start_succeeds(cluster):
    agent = "/usr/lib/ocf/resource.d/heartbeat/Dummy"
    old, new = cluster.holder, cluster.standby
    cluster.sh(new, f"""sed -i '1a test "$1" = start && exit 1' {agent}""")
    cluster.sh(old, "cloudvip move", check=False)
    wait_until("the failure", lambda: "its start ended" in cluster.sh(new, "cloudvip doctor", check=False))
    wait_until("the service's return", lambda: disk_users(cluster) == [old], 90)
    cluster.sh(new, f"sed -i 2d {agent}; crm_resource --cleanup; crm_resource --wait")
    assert "service data: has failed here" in cluster.sh(new, "! cloudvip doctor")

    for source, target in ((old, new), (new, old)):
        cluster.sh(source, "cloudvip move")
        wait_until("the service", lambda target=target: disk_users(cluster) == [target])

    assert "service data: has last started here" in cluster.sh(new, "cloudvip doctor --verbose")


@on(FENCED)
def test_a_service_starts_elsewhere_only_when_the_cloud_has_switched_its_node_off(cluster):
    old, new = cluster.holder, cluster.standby
    cluster.fault("slow_power", delay_s=60)
    # The test need not thaw the node, because the fencing powers it off and on.
    cluster.control.nemesis("freeze", old)
    wait_until(f"{old} off", cluster.powered_off, 120)
    cluster.control.clear_faults()
    wait_until(f"the service on {new}", lambda: disk_users(cluster) == [new], 30)
    (off,) = (event["wall"] for event in cluster.events("power") if event["state"] == "STOPPED")
    assert float(cluster.sh(new, f"stat --format=%.3Y {DISK_STATE}")) > off


@on(FENCED)
def test_a_unit_waits_for_the_fencing_like_a_disk_and_is_renamed_without_a_restart(cluster, subtests):
    old, new = cluster.holder, cluster.standby
    cluster.everywhere(f"printf '{DATABASE}' >/etc/systemd/system/database.service; systemctl daemon-reload")
    services = cluster.settings["cloudvip_services"] = [{**DISK, "state": "absent"}, {"name": "db", "unit": "database"}]
    cluster.run("site.yml")

    with subtests.test("a new name restarts nothing"):
        started = cluster.sh(old, f"stat --format=%y {STARTED}")
        services[1]["name"] = "orders"
        cluster.run("site.yml")
        assert cluster.sh(old, f"stat --format=%y {STARTED}") == started

    with subtests.test("the standby starts the unit only when the frozen holder is off"):
        cluster.fault("slow_power", delay_s=SLOW_POWER_OFF)
        cluster.control.nemesis("freeze", old)
        wait_until(f"{old} off", cluster.powered_off, 120)
        cluster.control.clear_faults()
        wait_until(f"the service on {new}", lambda: cluster.succeeds(new, f"test -e {STARTED}"), 30)
        (off,) = (event["wall"] for event in cluster.events("power") if event["state"] == "STOPPED")
        assert float(cluster.sh(new, f"stat --format=%.3Y {STARTED}")) > off


@on(FENCED)
def test_a_tag_that_ends_the_permission_to_fence_fails_the_run_and_its_remedy_restores_fencing(cluster):
    narrowed = cluster.play("site.yml", *extra(cloudvip_fencing_tag="operations.cluster=pair"))

    assert narrowed.returncode == 2
    assert "write cloudvip_fencing_scope: compartment" in narrowed.failure
    restored = cluster.run("site.yml", *extra(cloudvip_fencing_tag="", cloudvip_fencing_scope="compartment"))
    assert "All is well" in restored.output


@on(FENCED)
def test_a_node_that_boots_slowly_is_not_switched_off(cluster):
    late = cluster.nodes[1]
    # The delay is twice as long as the other node would wait before fencing.
    cluster.sh(late, f"printf '[Service]\\nExecStartPre=/bin/sleep 30\\n' >{LATE}")
    for node in cluster.nodes:
        cluster.hit("kill", node)
    cluster.heal()
    cluster.wait_until_well(120)
    cluster.sh(late, f"rm {LATE}")
    assert sorted(cluster.powered_off()) == cluster.nodes


@on(FENCED)
def test_pacemakers_node_maintenance_prevents_fencing_in_both_directions(cluster):
    holder, standby = cluster.holder, cluster.standby
    cluster.sh(holder, "dpkg --status pcs || apt-get install --yes --no-install-recommends pcs")
    cluster.sh(holder, f"pcs node maintenance {standby}")
    try:
        # When the standby has refused, Pacemaker asks the holder itself.
        assert not cluster.succeeds(standby, f"stonith_admin --reboot {holder}")
        assert cluster.powered_off() == []
        since = int(time.time()) + 1
        cluster.hit("partition", holder)
        for node in cluster.nodes:
            wait_until(f"{node} to try", functools.partial(refuses, cluster, node, since), 60)
        assert (cluster.powered_off(), cluster.holder, disk_users(cluster)) == ([], holder, [holder])
        cluster.heal()
        wait_until(f"{standby} back", lambda: f"Node {standby}: maintenance" in cluster.sh(holder, CRM_MON), 60)
        # Pacemaker carries out a delayed request even after the split has ended.
        wait_until("no fencing", lambda: all("Pending Fencing" not in cluster.sh(n, CRM_MON) for n in cluster.nodes))
    finally:
        cluster.sh(holder, f"pcs node unmaintenance {standby}")
    cluster.wait_until_well()
    assert cluster.powered_off() == []


@on(FENCED)
def test_a_404_from_the_api_is_no_successful_fencing_and_is_retried(cluster):
    holder, standby = cluster.holder, cluster.standby
    cluster.fault("status", service="api", path="/instances", status=404)
    cluster.hit("partition", holder)
    wait_until("several attempts", lambda: cluster.fault_hits() > 10, 60)
    assert (cluster.powered_off(), disk_users(cluster), cluster.holder) == ([], [holder], holder)
    assert f"Node {holder}: UNCLEAN" in cluster.sh(standby, "crm_mon --one-shot")
    cluster.control.clear_faults()
    # By now, each node tries to fence its peer.
    (off,) = wait_until("a node off", cluster.powered_off, 60)
    (left,) = {holder, standby} - {off}
    wait_until(f"the service on {left}", lambda: disk_users(cluster) == [left], 60)
    cluster.heal()
    cluster.wait_until_well()
    assert len(cluster.powered_off()) == 1


@on(FENCED)
def test_a_link_drill_succeeds_although_the_holder_is_fenced(cluster, tmp_path):
    old, new = cluster.holder, cluster.standby
    options = extra(drill_kind="link", drill_report=str(tmp_path / "drill.html"))

    play = cluster.run("playbooks/drill.yml", *options)

    assert "All is well" in play.output
    assert (cluster.powered_off(), cluster.holder, disk_users(cluster)) == ([old], new, [new])


@on(FENCED)
def test_a_slow_service_gets_its_whole_stop_timeout_in_a_move_and_in_its_removal(cluster):
    old, new = cluster.holder, cluster.standby
    started = cluster.sh(old, f"stat --format=%y {DISK_STATE}")
    patient = [{**DISK, "timeouts": {"start": 30, "stop": 200, "monitor": 30}}]
    cluster.run("site.yml", *extra(cloudvip_services=patient))
    assert (cluster.sh(old, f"stat --format=%y {DISK_STATE}"), cluster.moves()) == (started, [])

    # Longer than the default timeout of an agent, and than Pacemaker's default for a deleted resource.
    for node, seconds in ((old, 125), (new, 25)):
        cluster.sh(node, f"sed -i '/^dummy_stop() {{/a sleep {seconds}' /usr/lib/ocf/resource.d/heartbeat/Dummy")
    took = re.search(rf"moved from {old} to {new} in (\d+)", cluster.sh(old, "cloudvip move"))
    assert int(took[1]) >= 125
    assert disk_users(cluster) == [new]

    cluster.run("site.yml", *extra(cloudvip_services=[{**DISK, "state": "absent"}]))
    assert (cluster.powered_off(), disk_users(cluster), cluster.holder) == ([], [], new)
    assert "leaving" not in cluster.sh(new, "cibadmin --query --scope configuration")
    cluster.wait_until_well()

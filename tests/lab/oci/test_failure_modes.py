# SPDX-License-Identifier: GPL-3.0-or-later
"""The known failure modes of agents that move addresses in clouds. ../README.md lists them by number."""

import json
import re
import socket
import time

import pytest

from lab import paths
from lab.fabric import ns
from lab.topology import REALM_DOMAIN, REGION
from tests.lab.oci.story import DEMO
from tests.lab.support import engines
from tests.lab.support.drills import fails_over
from tests.lab.support.engines import AUDIT, CONFIG, MONITOR_SECONDS, RESOURCE
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

pytestmark = on(DEMO)
# With the profile `fast`, Pacemaker takes over within about 4 s; the rest is the margin for a busy machine.
TAKEOVER_MS = 15_000
VIP = "10.0.0.4"
ENDPOINT = f"iaas.{REGION}.{REALM_DOMAIN}"


@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "status", "status": 401},
        {"effect": "status", "status": 404},
        {"effect": "status", "status": 429},
        {"effect": "status", "status": 500},
        {"effect": "drop"},
    ],
    ids=lambda fault: str(fault.get("status", fault["effect"])),
)
def test_01_an_api_or_auth_hiccup_moves_nothing(cluster, traffic, fault):
    holder = cluster.holder
    cluster.control.add_fault({**fault, "service": "api"})
    answer = engines.audit(cluster, holder)
    assert answer.code == 0, answer.text
    assert cluster.fault_hits() > 0, "the audit did not ask the API"
    assert engines.run_agent(cluster, holder, "monitor", every=MONITOR_SECONDS).code == 0
    assert engines.cloud_states(cluster, holder) == {"unknown"}
    assert cluster.moves() == []
    assert traffic.lost() == {}


def test_02_stopping_the_pacemaker_resource_removes_the_vips_from_the_node_while_the_cloud_api_hangs(cluster, lab):
    holder = cluster.holder
    cluster.fault("hang", service="api")
    engines.move(cluster)

    def stopped() -> bool:
        return holder not in cluster.sh(holder, f"crm_resource --resource {RESOURCE} --locate 2>&1", check=False)

    wait_until(f"the group stopped on {holder}", stopped, 10)
    assert lab.addresses(holder).isdisjoint(cluster.vip_ids)
    assert "stop" not in engines.failures(cluster, holder)


def test_03_a_missing_local_address_is_put_back_without_a_move(cluster, lab):
    holder = cluster.holder
    cluster.sh(holder, f"ip address del {VIP}/32 dev ens5")
    wait_until(f"{VIP} on {holder} again", lambda: VIP in lab.addresses(holder), MONITOR_SECONDS + 2)
    assert cluster.holder == holder
    assert cluster.moves() == []


def test_06_a_node_frozen_during_a_claim_does_not_resume_the_claim(cluster, lab):
    frozen = cluster.standby
    cluster.fault("status", service="api", method="PUT", status=429, node=frozen)
    engines.move(cluster, frozen)
    wait_until(f"{frozen} to try", lambda: cluster.fault_hits() >= 3)
    cluster.hit("freeze", frozen)
    engines.clear_move(cluster)
    able = [n for n in cluster.nodes if n != frozen]
    wait_until("another node to serve", lambda: any(lab.addresses(n) >= cluster.vip_ids.keys() for n in able))
    new = cluster.wait_for_move(frozen, 30)
    cluster.control.clear_faults()
    thawed = time.monotonic_ns()
    cluster.heal()
    cluster.wait_until_well()
    assert cluster.holder == new
    assert engines.claims_of(cluster, frozen, thawed) == []


@pytest.mark.causes_failures
def test_08_each_agent_action_ends_before_its_timeout_while_the_api_hangs(cluster, traffic):
    holder, standby = cluster.holder, cluster.standby
    cluster.fault("hang")
    cluster.sh(holder, f"rm -f {AUDIT}")
    for node, action, level, every, code in (
        (holder, "monitor", 10, 60, 0),
        (holder, "monitor", 0, 5, 0),
        (holder, "reload-agent", 0, 0, 0),
        (holder, "validate-all", 0, 0, 0),
        (standby, "monitor", 0, 0, 7),
        (standby, "start", 0, 0, 1),
        (standby, "stop", 0, 0, 0),
    ):
        answer = engines.run_agent(cluster, node, action, level=level, every=every, timeout=12)
        assert answer.seconds < 12, action
        assert answer.code == code, f"{action}: {answer.text}"
        if action == "start":
            assert re.search(r"ocf-exit-reason:.*(timed out|no answer)", answer.text), answer.text
    assert cluster.moves() == []
    assert traffic.lost() == {}
    assert "Timed Out" not in engines.failures(cluster, holder)


@pytest.mark.causes_failures
def test_09_a_group_that_has_failed_on_every_node_starts_after_the_repair(cluster, traffic):
    standbys = cluster.standbys
    for node in cluster.nodes:
        cluster.sh(node, f"mv {CONFIG} /root/config.json")
    try:
        engines.move(cluster)
        for node in standbys:
            failed = re.compile(rf"start\S* on {node}")
            wait_until(f"a failed start on {node}", lambda f=failed: f.search(engines.failures(cluster, standbys[0])))
    finally:
        for node in cluster.nodes:
            cluster.sh(node, f"mv /root/config.json {CONFIG}")
    engines.clear_move(cluster)
    ready = time.monotonic_ns()
    cluster.wait_until_well(30)
    assert traffic.back_after(ready) < 15


@pytest.mark.parametrize("shift", [360, -360, 7200], ids=["ahead", "behind", "expired token"])
def test_14_a_clock_that_is_off_neither_stops_a_takeover_nor_causes_one(cluster, shift):
    for node in cluster.nodes:
        cluster.fault("clock", shift_s=shift, node=node)
    assert engines.audit(cluster, cluster.holder).code == 0
    assert cluster.moves() == []
    new = engines.move_with_one_start(cluster)
    assert json.loads(cluster.sh(new, "cloudvip status --json"))["clock_skew_seconds"] == pytest.approx(shift, abs=30)


def test_15_an_open_connection_is_reset_by_the_new_holder(cluster):
    with ns.socket_in(paths.client_netns("pod1-client"), socket.AF_INET, socket.SOCK_STREAM) as connection:
        connection.settimeout(10)
        connection.connect((VIP, 22))
        assert connection.recv(4) == b"SSH-"
        while connection.recv(1) != b"\n":
            pass
        old = cluster.holder
        engines.move(cluster)
        cluster.wait_for_move(old, 30)
        connection.sendall(b"SSH-2.0-somebody\r\n")
        with pytest.raises(ConnectionResetError):
            connection.recv(1)


def test_a_second_default_route_changes_nothing(cluster):
    for node in cluster.nodes:
        cluster.sh(node, "ip route add default via 10.0.0.1 dev ens5 metric 5000")
    try:
        assert engines.audit(cluster, cluster.holder).code == 0
        old = cluster.holder
        engines.move(cluster)
        cluster.wait_for_move(old, 30)
        engines.clear_move(cluster)
        cluster.wait_until_well()
    finally:
        for node in cluster.nodes:
            cluster.sh(node, "ip route del default via 10.0.0.1 dev ens5 metric 5000")


@pytest.mark.parametrize("effect", ["status", "drop", "hang"])
def test_10_15_a_takeover_needs_no_metadata_service_no_federation_and_no_dns(cluster, lab, effect):
    standby, look_up = cluster.standby, f"timeout 3 getent hosts {ENDPOINT}"
    assert cluster.sh(standby, look_up)
    for service in ("imds", "federation", "dns"):
        cluster.fault(effect, service=service)
    assert cluster.sh(standby, look_up, check=False) == ""

    assert fails_over(lab, "kill") < TAKEOVER_MS

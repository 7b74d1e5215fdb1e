# SPDX-License-Identifier: GPL-3.0-or-later
"""The ways in which agents that move addresses in clouds are known to fail: none of them happens here.

The numbers are those of the known failure modes in tests/lab/README.md.
"""

from __future__ import annotations

import json
import re
import socket
import time
from collections.abc import Iterator

import pytest

from lab import paths
from lab.fabric import ns
from lab.topology import REALM_DOMAIN, REGION
from tests.lab.conftest import Lab, wait_until
from tests.lab.scene import AUDIT, CONFIG, RESOURCE, Scene
from tests.lab.test_failover import fails_over

pytestmark = pytest.mark.thorough
MONITOR_SECONDS = 5
# With the profile `fast`, Pacemaker takes over within about 4 s; the rest is the margin for a busy machine.
TAKEOVER_MS = 15_000
VIP = "10.0.0.4"
ENDPOINT = f"iaas.{REGION}.{REALM_DOMAIN}"
# Unit tests guard the logic of these cases.
two_cases = pytest.mark.rotate(pool="cases", keep=2)


@pytest.fixture
def scene(cluster: Lab) -> Iterator[Scene]:
    with Scene(cluster) as scene:
        yield scene


@pytest.mark.rotate("fault")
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
def test_01_an_api_or_auth_hiccup_moves_nothing(scene: Scene, fault: dict[str, str | int]) -> None:
    holder = scene.holder
    scene.control.add_fault({**fault, "service": "api"})
    answer = scene.audit(holder)
    assert answer.code == 0, answer.text
    assert scene.hits() > 0, "the audit did not ask the API"
    assert scene.agent(holder, "monitor", every=MONITOR_SECONDS).code == 0
    assert scene.cloud_truths(holder) == {"unknown"}
    assert scene.moves() == []
    assert scene.lost() == {}


@two_cases
def test_02_a_stop_takes_the_addresses_off_while_the_api_is_down(scene: Scene) -> None:
    holder = scene.holder
    scene.fault("hang", service="api")
    scene.move()

    def stopped() -> bool:
        return holder not in scene.sh(holder, f"crm_resource --resource {RESOURCE} --locate 2>&1", check=False)

    wait_until(f"the group stopped on {holder}", stopped, 10)
    assert scene.configured(holder).isdisjoint(scene.vips)
    assert "stop" not in scene.failures(holder)


@two_cases
def test_03_a_missing_local_address_is_put_back_without_a_move(scene: Scene) -> None:
    holder = scene.holder
    scene.sh(holder, f"ip address del {VIP}/32 dev ens5")
    wait_until(f"{VIP} on {holder} again", lambda: VIP in scene.configured(holder), MONITOR_SECONDS + 2)
    assert scene.holder == holder
    assert scene.moves() == []


@two_cases
def test_06_a_node_frozen_in_mid_claim_does_not_go_on_with_it(scene: Scene) -> None:
    frozen = scene.others[0]
    scene.fault("status", service="api", method="PUT", status=429, node=frozen)
    scene.move(frozen)
    wait_until(f"{frozen} to try", lambda: scene.hits() >= 3)
    scene.hit("freeze", frozen)
    scene.settle()
    able = [n for n in scene.nodes if n != frozen]
    wait_until("another node to serve", lambda: any(scene.configured(n) >= scene.vips.keys() for n in able))
    new = scene.wait_for_takeover(frozen)
    scene.control.clear_faults()
    thawed = time.monotonic_ns()
    scene.heal()
    scene.well()
    assert scene.holder == new
    assert scene.claims_of(frozen, thawed) == []


@two_cases
def test_08_an_api_that_never_answers_times_no_operation_out(scene: Scene) -> None:
    holder, other = scene.holder, scene.others[0]
    scene.fault("hang")
    scene.sh(holder, f"rm -f {AUDIT}")
    for node, action, level, every, code in (
        (holder, "monitor", 10, 60, 0),
        (holder, "monitor", 0, 5, 0),
        (holder, "reload-agent", 0, 0, 0),
        (holder, "validate-all", 0, 0, 0),
        (other, "monitor", 0, 0, 7),
        (other, "start", 0, 0, 1),
        (other, "stop", 0, 0, 0),
    ):
        answer = scene.agent(node, action, level=level, every=every, timeout=12)
        assert answer.seconds < 12, action
        assert answer.code == code, f"{action}: {answer.text}"
        if action == "start":
            assert re.search(r"ocf-exit-reason:.*(timed out|no answer)", answer.text), answer.text
    assert scene.moves() == []
    assert scene.lost() == {}
    assert "Timed Out" not in scene.failures(holder)


def test_09_what_could_not_start_anywhere_starts_by_itself_when_it_can(scene: Scene) -> None:
    for node in scene.nodes:
        scene.sh(node, f"mv {CONFIG} /root/config.json")
    try:
        scene.move()
        wait_until("a start that failed", lambda: "start" in scene.failures(scene.nodes[0]))
        # Long enough for the start to fail on every node.
        time.sleep(10)
    finally:
        for node in scene.nodes:
            scene.sh(node, f"mv /root/config.json {CONFIG}")
    scene.settle()
    ready = time.monotonic_ns()
    scene.well(within=30)
    assert scene.back_after(ready) < 15


@two_cases
@pytest.mark.rotate("shift")
@pytest.mark.parametrize("shift", [360, -360, 7200], ids=["ahead", "behind", "expired token"])
def test_14_a_clock_that_is_off_neither_stops_a_takeover_nor_causes_one(scene: Scene, shift: int) -> None:
    for node in scene.nodes:
        scene.fault("clock", shift_s=shift, node=node)
    assert scene.audit(scene.holder).code == 0
    assert scene.moves() == []
    new = scene.move_with_one_start()
    assert json.loads(scene.sh(new, "cloudvip status --json"))["clock_skew_seconds"] == pytest.approx(shift, abs=30)


def test_15_an_open_connection_is_reset_by_the_new_holder(scene: Scene) -> None:
    with ns.socket_in(paths.client_netns("pod1-client"), socket.AF_INET, socket.SOCK_STREAM) as connection:
        connection.settimeout(10)
        connection.connect((VIP, 22))
        assert connection.recv(4) == b"SSH-"
        while connection.recv(1) != b"\n":
            pass
        old = scene.holder
        scene.move()
        scene.wait_for_takeover(old)
        connection.sendall(b"SSH-2.0-somebody\r\n")
        with pytest.raises(ConnectionResetError):
            connection.recv(1)


def test_more_a_second_default_route_changes_nothing(scene: Scene) -> None:
    for node in scene.nodes:
        scene.sh(node, "ip route add default via 10.0.0.1 dev ens5 metric 5000")
    try:
        assert scene.audit(scene.holder).code == 0
        old = scene.holder
        scene.move()
        scene.wait_for_takeover(old)
        scene.settle()
        scene.well()
    finally:
        for node in scene.nodes:
            scene.sh(node, "ip route del default via 10.0.0.1 dev ens5 metric 5000")


# Last, because the rebooted node needs a while to get a token again.
@pytest.mark.rotate("effect")
@pytest.mark.parametrize("effect", ["status", "drop", "hang"])
def test_10_15_a_takeover_needs_no_metadata_service_no_federation_and_no_dns(scene: Scene, effect: str) -> None:
    standby, look_up = scene.others[0], f"timeout 3 getent hosts {ENDPOINT}"
    assert scene.sh(standby, look_up)
    for service in ("imds", "federation", "dns"):
        scene.fault(effect, service=service)
    assert scene.sh(standby, look_up, check=False) == ""

    assert fails_over(scene.lab, "kill") < TAKEOVER_MS

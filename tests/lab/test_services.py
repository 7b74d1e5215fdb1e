# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that follows a VIP group, its health check, and the notifications and history of its moves."""

import json
import time

import pytest

from tests.lab.conftest import ENGINES, wait_until
from tests.lab.inventories import extra
from tests.lab.scene import Scene
from tests.lab.web import WANTED, listening, pid

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]
INVENTORY = "inventory/lab-pair"
NODES = ("n1", "n2")
# systemd reports the unit as running three seconds before it answers.
UNIT = (
    "[Service]\\nExecStart=/bin/sh -c 'sleep 3; exec python3 -m http.server 8088 --directory /srv/web'\\n"
    "[Install]\\nWantedBy=multi-user.target\\n"
)
PAGE = {"type": "http", "url": "http://127.0.0.1:8088/page"}
SCRIPT = {"type": "script", "command": "/usr/bin/pgrep -f directory./srv/web"}


@pytest.fixture(scope="module", params=ENGINES)
def engine(lab, request):
    """The engine of a pair. Both nodes run a service that the cluster does not know yet."""
    lab.cluster("pair", INVENTORY, request.param)
    lab.standing = ""
    for node in NODES:
        lab.sh(node, f'printf "{UNIT}" >/etc/systemd/system/web.service; mkdir -p /srv/web; touch /srv/web/page')
        lab.sh(node, "systemctl enable --now web")
    for node in NODES:
        wait_until("the service to answer", lambda node=node: lab.sh(node, "ss -Hltn sport = 8088"))
    return request.param


def options(engine, **service):
    return extra(**WANTED | {"cloudvip_services": [{"name": "site", "unit": "web", **service}]}, cloudvip_engine=engine)


@pytest.fixture(scope="module")
def hook(lab, engine):
    """The web hook of the pair, which has got the service and then its check, without a restart or a lost packet."""
    with listening() as hook:
        with Scene(lab) as scene:
            before = pid(lab, scene.holder)
            for service in ({}, {"check": {**PAGE, "start_period": 20}}):
                lab.converge(INVENTORY, *options(engine, **service), playbook="playbooks/vips.yml")
            assert (pid(lab, scene.holder), pid(lab, scene.others[0])) == (before, 0)
            assert (scene.lost(), scene.moves(), hook.told) == ({}, [], [])
        yield hook


@pytest.fixture
def scene(lab, hook):
    hook.told.clear()
    with Scene(lab) as scene:
        yield scene


@pytest.mark.rotate("check", "refusal")
@pytest.mark.parametrize(
    ("check", "refusal"),
    [(PAGE, "{name: site, unit: web, check: {type: http,"), (SCRIPT, "without web")],
    ids=["port", "script"],
)
def test_a_check_of_the_cluster_that_needs_the_service_is_refused(lab, engine, check, refusal):
    with Scene(lab) as scene:
        before = pid(lab, scene.holder)

        refused = lab.play(INVENTORY, *options(engine), *extra(cloudvip_checks=[{"name": "runs", **check}]))

        assert refused.returncode != 0
        assert refusal in refused.output
        assert pid(lab, scene.others[0])
        assert pid(lab, scene.holder) == before
        assert scene.lost() == {}


def test_the_service_follows_a_power_cut_and_the_hook_and_the_history_get_each_event(lab, engine, hook, scene):
    old, new = scene.holder, scene.others[0]
    # Only Pacemaker knows the cluster's members.
    expected = [f"lost {old}", f"moved {new}", f"returned {old}"] if engine == "pacemaker" else [f"moved {new}"]

    scene.hit("kill", old)
    wait_until("the service to follow", lambda: pid(lab, new))
    scene.heal()
    scene.well()

    # The unit is enabled, but systemd leaves it to the cluster.
    assert pid(lab, old) == 0
    wait_until("the notifications", lambda: hook.words() == expected)
    events = json.loads(lab.sh(new, "cloudvip history --json"))
    assert [f"{event['event']} {event.get('peer') or event['node']}" for event in events[-len(expected) :]] == expected


def test_a_service_whose_check_fails_moves_with_its_vips_and_gets_time_to_start(lab, engine, scene):
    old, new = scene.holder, scene.others[0]

    lab.sh(old, "rm /srv/web/page")

    started = wait_until("the service to start on the other node", lambda: pid(lab, new), 120)
    health = "cat /run/cloudvip/health-web.service.json"
    wait_until("its check to pass", lambda: '"passed": true' in lab.sh(new, health, check=False))
    assert pid(lab, new) == started
    scene.wait_for_takeover(old)
    wait_until("the service to stop on the first node", lambda: not pid(lab, old))
    lab.sh(old, "touch /srv/web/page")
    if engine == "pacemaker":
        lab.sh(old, "crm_resource --cleanup")


@pytest.mark.parametrize("how", ["restart {engine}", "reboot"], ids=["restart", "reboot"])
def test_the_service_follows_an_orderly_end_of_the_engine_and_its_parts_stop_with_it(lab, engine, scene, how):
    old, new = scene.holder, scene.others[0]
    lab.sh(old, "systemd-run --unit part --property PartOf=web.service sleep infinity")

    lab.sh(old, f"systemctl --no-block {how.format(engine=engine)}", check=False)

    wait_until("the service to follow", lambda: pid(lab, new))
    units = "systemctl is-active web part"
    wait_until("both units to stop", lambda: lab.sh(old, units, check=False).split() == ["inactive", "inactive"], 60)
    scene.well()
    assert (scene.holder, pid(lab, old)) == (new, 0)


def test_a_group_is_served_by_hand_without_a_cluster_and_then_by_the_cluster_again(lab, engine, scene):
    """The steps are those of the manual's last resort."""
    old, new = scene.holder, scene.others[0]
    units = {"pacemaker": "pacemaker corosync", "keepalived": "keepalived cloudvip-vrrp"}[engine]

    for node in (new, old):
        lab.sh(node, f"timeout 60 systemctl stop {units}")
    lab.sh(old, "systemctl stop web && cloudvip release main")
    lab.sh(new, "cloudvip claim main")
    lab.sh(new, "mkdir -p /run/cloudvip/units; touch /run/cloudvip/units/web.service; systemctl start web")

    wait_until("the VIPs to answer", scene.answers)
    wait_until("the service to answer", lambda: lab.sh(new, "ss -Hltn sport = 8088"))
    started, since = pid(lab, new), time.monotonic_ns()
    assert (scene.holder, pid(lab, old)) == (new, 0)

    if engine == "keepalived":
        lab.sh(new, "cloudvip handover 60 && systemctl start keepalived")
        wait_until("a master", lambda: " 192.0.2." in lab.sh(new, "ip address show lo"), 60)
    for node in NODES:
        lab.sh(node, f"systemctl start --no-block {engine}")
    scene.well()

    assert (scene.holder, pid(lab, new), pid(lab, old)) == (new, started, 0)
    assert set(scene.outages(since).values()) == {0}


def test_a_service_that_leaves_the_inventory_is_stopped_without_a_lost_packet(lab, engine, scene):
    assert pid(lab, scene.holder)

    lab.converge(INVENTORY, *ENGINES[engine], playbook="playbooks/vips.yml")

    assert pid(lab, scene.holder) == 0
    assert scene.lost() == {}

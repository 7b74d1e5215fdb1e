# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of a service, and the refusal of a check of the cluster that passes only beside a service."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.lab.conftest import ENGINES, Lab, Play, wait_until
from tests.lab.scene import Scene

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
NODES = ("n1", "n2")
# systemd counts it as running three seconds before it answers.
UNIT = "[Service]\\nExecStart=/bin/sh -c 'sleep 3; exec python3 -m http.server 8088 --directory /srv/web'\\n"
PAGE = {"type": "http", "url": "http://127.0.0.1:8088/page"}
IN_FORCE = "/etc/cloudvip/check-site.service.json"


@pytest.fixture(scope="module", params=["pacemaker", pytest.param("keepalived", marks=pytest.mark.long)])
def engine(lab: Lab, request: pytest.FixtureRequest) -> str:
    """The engine of a cluster on both of whose nodes a service runs that the cluster does not know yet."""
    name = str(request.param)
    lab.cluster("pair", INVENTORY, name)
    lab.standing = ""
    for node in NODES:
        lab.sh(node, f'printf "{UNIT}" >/etc/systemd/system/site.service; mkdir -p /srv/web; touch /srv/web/page')
        lab.sh(node, "systemctl daemon-reload && systemctl start site")
    for node in NODES:
        wait_until("the service to answer", lambda node=node: lab.sh(node, "ss -Hltn sport = 8088"))
    return name


def play(lab: Lab, engine: str, service: dict[str, Any], *checks: dict[str, Any], playbook: str = "site.yml") -> Play:
    wanted = {"cloudvip_services": [{"name": "web", "unit": "site", **service}], "cloudvip_checks": checks}
    return lab.play(INVENTORY, *ENGINES[engine], "-e", json.dumps(wanted), playbook=playbook)


def pid(lab: Lab, node: str) -> int:
    return int(lab.sh(node, "systemctl show --property=MainPID --value site"))


def test_a_check_of_the_cluster_that_needs_the_service_is_refused(lab: Lab, engine: str) -> None:
    with Scene(lab) as scene:
        before = pid(lab, scene.holder)
        refused = play(lab, engine, {}, {"name": "page", **PAGE})
        assert refused.returncode != 0
        assert '{name: web, unit: site, check: {type: http, url: "http://127.0.0.1:8088/page"}}' in refused.output
        assert set(refused.changed.values()) == {0}

        script = {"name": "runs", "type": "script", "command": "/usr/bin/pgrep -f directory./srv/web"}
        refused = play(lab, engine, {}, script)
        assert refused.returncode != 0
        assert f"runs fails on {scene.others[0]} without site" in refused.output
        assert pid(lab, scene.others[0])
        assert pid(lab, scene.holder) == before
        assert scene.lost() == {}


def test_a_check_comes_to_a_running_service_without_a_restart_and_only_if_it_passes(lab: Lab, engine: str) -> None:
    with Scene(lab) as scene:
        before = pid(lab, scene.holder)
        added = play(lab, engine, {}, playbook="playbooks/vips.yml")
        assert added.returncode == 0, added.output
        checked = play(lab, engine, {"check": {**PAGE, "start_period": 20}}, playbook="playbooks/vips.yml")
        assert checked.returncode == 0, checked.output

        wrong = play(lab, engine, {"check": {"type": "tcp", "port": 8090, "start_period": 20}})
        assert f"the check of web fails on {scene.holder}: port 8090" in wrong.output
        assert set(wrong.changed.values()) == {0}

        for node in NODES:
            assert json.loads(lab.sh(node, f"cat {IN_FORCE}"))["url"] == PAGE["url"]
        assert pid(lab, scene.holder) == before
        assert scene.lost() == {}
        assert scene.moves() == []


def test_a_service_whose_check_fails_moves_with_its_vips_and_gets_time_to_start(lab: Lab, engine: str) -> None:
    with Scene(lab) as scene:
        old, new = scene.holder, scene.others[0]
        lab.sh(old, "rm /srv/web/page")
        started = wait_until("the service to start on the other node", lambda: pid(lab, new), 120)
        health = "cat /run/cloudvip/health-site.service.json"
        wait_until("its check to pass", lambda: '"passed": true' in lab.sh(new, health, check=False))
        assert pid(lab, new) == started
        assert scene.wait_for_takeover(old) == new
        wait_until("the service to stop on the first node", lambda: not pid(lab, old))
        lab.sh(old, "touch /srv/web/page")
        if engine == "pacemaker":
            lab.sh(old, "crm_resource --cleanup")

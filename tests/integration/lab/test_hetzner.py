# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's Hetzner on loopback, with the real `hcloud` and the example script that uses it."""

import asyncio
import json
import os
import socket
import subprocess
import threading
import time
from pathlib import Path
from types import SimpleNamespace

import httpx
import pytest
import yaml

from lab import topology
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.hetzner import api, project

pytestmark = pytest.mark.slow
SCRIPT = Path(__file__).parents[3] / "playbooks/files/hetzner-floating-ip"
N1, N2, STRANGER = "51000001", "51000002", "51000003"
VIP1, VIP2 = "72000001", "72000002"


class Cloud:
    def __init__(self, home):
        async def changed():
            pass

        self.faults, self.events, self.limit = Faults(), [], api.RateLimit()
        self.project = project.Project(topology.load("hetzner"), changed)
        self.server = server(api.create_api(self.project, self.limit, self.faults, self.events.append, lambda _: None))
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"http://127.0.0.1:{self.listener.getsockname()[1]}/v1"
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(home),
            "HCLOUD_ENDPOINT": self.endpoint,
            "HCLOUD_TOKEN": api.TOKEN,
            "CLOUDVIP_ADDRESS": "198.18.113.11",
            "CLOUDVIP_VIP": "vip1",
            "CLOUDVIP_VIP_ID": "",
            "CLOUDVIP_NODE_ID": N1,
            "CLOUDVIP_NODE_IDS": f"{N1} {N2}",
        }

    def run(self, *argv, **variables):
        return subprocess.run(argv, env=self.environment | variables, capture_output=True, text=True, timeout=20)

    def locate(self, **variables):
        """Return the script's answer, or None if it has failed without one."""
        done = self.run(SCRIPT, "locate", **variables)
        assert bool(done.returncode) == bool(done.stderr) != bool(done.stdout), done
        return done.stdout.strip() or None

    def request(self, method, path, **body):
        headers = {"Authorization": f"Bearer {api.TOKEN}"}
        with httpx.Client(headers=headers, trust_env=False) as client:
            return client.request(method, self.endpoint + path, json=body or None)

    def assign(self, floating_ip, server_id):
        return self.request("POST", f"/floating_ips/{floating_ip}/actions/assign", server=int(server_id))


@pytest.fixture
def cloud(tmp_path):
    cloud = Cloud(tmp_path)
    thread = threading.Thread(target=asyncio.run, args=(cloud.server.serve([cloud.listener]),))
    thread.start()
    yield cloud
    cloud.server.should_exit = True
    thread.join()


@pytest.mark.parametrize("vip", [{}, {"CLOUDVIP_VIP": "web", "CLOUDVIP_VIP_ID": VIP1}], ids=["by name", "by ID"])
def test_a_claim_returns_when_the_address_has_moved(cloud, vip):
    cloud.environment |= vip
    assert cloud.locate() == "nobody"

    for node in (N1, N2, N2):
        assert cloud.run(SCRIPT, "claim", CLOUDVIP_NODE_ID=node).returncode == 0
        assert cloud.locate() == node


def test_the_claim_script_unassigns_a_floating_ip_only_if_the_api_says_that_another_server_has_it(cloud):
    cloud.project.assigned[int(VIP1)] = int(N2)
    refusal = {"effect": "status", "method": "POST", "count": 1}

    for status, code, exit_status in ((422, "floating_ip_assigned", 0),) * 2 + ((403, "token_readonly", 1),):
        cloud.faults.add(Fault.from_json({**refusal, "status": status, "code": code}))
        assert (cloud.run(SCRIPT, "claim").returncode, cloud.locate(), len(cloud.project.actions)) == (
            exit_status,
            N1,
            2,
        )


@pytest.mark.parametrize("inventory", ["prod-hetzner", "lab-hetzner"])
def test_the_example_inventories_give_each_floating_ips_id(inventory):
    settings = yaml.safe_load((SCRIPT.parents[2] / "inventory" / inventory / "group_vars/web.yml").read_text())

    assert all("id" in vip for vip in settings["cloudvip_vips"])


def test_the_scripts_locate_action_prints_gone_for_a_deleted_floating_ip(cloud):
    assert cloud.run("hcloud", "floating-ip", "delete", "vip1").returncode == 0

    answers = [cloud.run(SCRIPT, "locate", CLOUDVIP_VIP_ID=vip_id) for vip_id in ("", VIP1)]

    assert [(done.returncode, done.stdout) for done in answers] == [(0, "gone\n")] * 2


def test_the_scripts_locate_action_prints_other_for_a_server_outside_of_the_cluster(cloud):
    cloud.project.assigned[int(VIP1)] = int(STRANGER)

    assert cloud.locate() == "other"


def test_hcloud_assigns_and_unassigns_by_names(cloud):
    assert cloud.run("hcloud", "floating-ip", "assign", "vip2", "n2").returncode == 0
    described = json.loads(cloud.run("hcloud", "floating-ip", "describe", "vip2", "-o", "json").stdout)
    assert (described["ip"], described["server"]) == ("198.18.113.12", int(N2))

    assert cloud.run("hcloud", "floating-ip", "unassign", "vip2").returncode == 0
    assert cloud.project.assigned == {}


@pytest.mark.parametrize(
    "fault",
    [{"effect": "drop"}, *({"effect": "status", "status": status} for status in (401, 404, 423, 429, 503))],
    ids=lambda fault: str(fault.get("status", "drop")),
)
def test_the_scripts_locate_and_claim_actions_fail_when_the_api_returns_an_error(cloud, fault):
    cloud.faults.add(Fault.from_json(fault))

    assert cloud.locate() is None
    assert cloud.run(SCRIPT, "claim").returncode != 0


def test_the_scripts_locate_action_fails_if_the_response_has_no_floating_ip(cloud):
    cloud.faults.add(Fault.from_json({"effect": "status", "status": 200}))

    assert [cloud.locate(), cloud.locate(CLOUDVIP_VIP_ID=VIP1)] == [None, None]


def test_the_scripts_locate_action_fails_if_the_response_lacks_the_field_server(cloud, monkeypatch):
    described = cloud.project.describe_floating_ips()
    del described[int(VIP1)]["server"]
    monkeypatch.setattr(cloud.project, "describe_floating_ips", lambda: described)

    assert cloud.locate() is None


@pytest.mark.parametrize(
    "mistake",
    [{"HCLOUD_TOKEN": "x" * 64}, {"CLOUDVIP_VIP_ID": "7", "CLOUDVIP_NODE_ID": "8"}, {"CLOUDVIP_VIP_ID": VIP2}],
    ids=["token", "project", "address"],
)
def test_the_scripts_locate_action_fails_with_a_wrong_token_project_or_floating_ip_id(cloud, mistake):
    assert cloud.locate(**mistake) is None


def test_the_scripts_locate_action_fails_if_the_node_id_is_a_servers_name(cloud):
    assert cloud.locate(CLOUDVIP_NODE_ID="n1", CLOUDVIP_NODE_IDS=f"n1 {N2}") is None


def test_an_assignment_in_progress_locks_its_floating_ip_and_its_server(cloud, monkeypatch):
    monkeypatch.setattr(project, "ACTION_SECONDS", 60)
    assert cloud.assign(VIP1, N1).json()["action"]["status"] == "running"

    assert cloud.locate() == "nobody"
    assert "floating_ip is locked (locked)" in cloud.run(SCRIPT, "claim", CLOUDVIP_NODE_ID=N2).stderr
    assert "server is locked (locked)" in cloud.run(SCRIPT, "claim", CLOUDVIP_VIP_ID=VIP2).stderr
    assert cloud.assign(VIP2, N2).status_code == 201


def test_the_api_rate_limit_refills_by_one_request_a_second(cloud, monkeypatch):
    clock = SimpleNamespace(monotonic=lambda: 0.0, time=time.time)
    monkeypatch.setattr(api, "time", clock)
    cloud.limit.refill()
    for _ in range(3598):
        cloud.limit.take()

    headers = cloud.request("GET", f"/floating_ips/{VIP1}").headers
    assert (headers["RateLimit-Limit"], headers["RateLimit-Remaining"]) == ("3600", "1")
    assert int(headers["RateLimit-Reset"]) == pytest.approx(time.time() + 3599, abs=30)
    assert [cloud.locate(), cloud.locate()] == ["nobody", None]
    clock.monotonic = lambda: 1.0
    assert [cloud.locate(), cloud.locate()] == ["nobody", None]
    assert [event["status"] for event in cloud.events] == [200, 200, 429, 200, 429]

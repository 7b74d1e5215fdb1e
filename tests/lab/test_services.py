# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that follows a VIP group, a web hook that hears of its moves, and what the nodes remember of them."""

from __future__ import annotations

import contextlib
import functools
import json
import socket
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

import pytest

from lab import paths
from lab.fabric import ns
from tests.lab.conftest import ENGINES, Lab, wait_until
from tests.lab.scene import Scene

INVENTORY = "inventory/lab-pair"
# The subnet's security list lets this port through.
HOOK = ("10.10.1.100", 22)
UNIT = "[Service]\\nExecStart=/usr/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
BROKEN = "/etc/systemd/system/web.service.d"
NO_START = "[Service]\\nExecStart=\\nExecStart=/bin/false\\n"
SPOOL = "/var/lib/cloudvip-notify"
WANTED = json.dumps(
    {
        "cloudvip_services": [{"name": "site", "unit": "web"}],
        "cloudvip_notify": [{"url": f"http://{HOOK[0]}:{HOOK[1]}/secret"}],
    }
)


class Hook(HTTPServer):
    """A web hook on the lab's client. told: the events that it has been told of."""

    def __init__(self) -> None:
        super().__init__(HOOK, Request, bind_and_activate=False)
        self.socket.close()
        self.socket = ns.socket_in(paths.client_netns("client"), socket.AF_INET, socket.SOCK_STREAM)
        self.server_bind()
        self.server_activate()
        self.told: list[dict[str, Any]] = []

    def words(self) -> list[str]:
        return sorted(f"{event['event']} {event.get('peer') or event['node']}" for event in self.told)


class Request(BaseHTTPRequestHandler):
    server: Hook

    def do_POST(self) -> None:
        self.server.told.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
        self.send_response(204)
        self.end_headers()


@contextlib.contextmanager
def listening() -> Iterator[Hook]:
    with Hook() as hook:
        threading.Thread(target=hook.serve_forever, daemon=True).start()
        yield hook
        hook.shutdown()


@pytest.fixture
def hook() -> Iterator[Hook]:
    with listening() as hook:
        yield hook


@pytest.fixture(params=["pacemaker", pytest.param("keepalived", marks=pytest.mark.long)])
def engine(lab: Lab, request: pytest.FixtureRequest) -> str:
    """The engine of a cluster on whose nodes a service runs that the cluster does not know yet."""
    name = str(request.param)
    lab.cluster("pair", INVENTORY, name)
    for node in ("n1", "n2"):
        lab.sh(node, f"printf '{UNIT}' >/etc/systemd/system/web.service && systemctl enable --now web")
    return name


def pid(lab: Lab, node: str) -> int:
    """The process of the service on a node, 0 if it does not run there."""
    return int(lab.sh(node, "systemctl show --property=MainPID --value web"))


def events(lab: Lab, node: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = json.loads(lab.sh(node, "cloudvip history --json"))
    return found


def has_told_all(lab: Lab, node: str) -> bool:
    return not lab.sh(node, f"ls {SPOOL}")


def history(lab: Lab, node: str) -> list[str]:
    return [f"{event['event']} {event.get('peer') or event['node']}" for event in events(lab, node)]


def test_a_service_is_taken_over_as_it_runs_and_follows_its_vips(lab: Lab, engine: str, hook: Hook) -> None:
    options = ENGINES[engine]
    with Scene(lab) as scene:
        old, new = scene.holder, scene.others[0]
        before = pid(lab, old)
        lab.converge(INVENTORY, *options, "-e", WANTED)
        assert scene.lost() == {}
    assert (pid(lab, old), pid(lab, new)) == (before, 0)
    assert lab.converge(INVENTORY, *options, "-e", WANTED).changed == {"n1": 0, "n2": 0}
    assert hook.told == []

    with Scene(lab) as scene:
        scene.hit("kill", old)
        scene.wait_for_takeover(old)
        expected = [f"lost {old}"] * (engine == "pacemaker") + [f"moved {new}"]
        wait_until("the hook to hear of it", lambda: hook.words() == expected, 5)
        wait_until("the service to run", lambda: pid(lab, new), 5)
    # The node that was killed is back. Its unit is enabled, but systemd leaves it to the cluster.
    assert pid(lab, old) == 0
    expected += [f"returned {old}"] * (engine == "pacemaker")
    wait_until("the hook to hear of the return", lambda: hook.words() == expected, 5)
    assert history(lab, new)[-len(expected) :] == expected

    with Scene(lab) as scene:
        after = pid(lab, new)
        lab.converge(INVENTORY, *options)
        assert scene.lost() == {}
    assert after
    assert pid(lab, new) == 0


@pytest.mark.long
def test_a_service_that_is_broken_everywhere_moves_its_vips_twice_and_a_hook_that_was_down_is_told_once(
    lab: Lab, engine: str
) -> None:
    lab.converge(INVENTORY, *ENGINES[engine], "-e", WANTED)
    with Scene(lab) as scene:
        for node in scene.nodes:
            lab.sh(node, f"mkdir -p {BROKEN} && printf '{NO_START}' >{BROKEN}/broken.conf && systemctl daemon-reload")
        since = time.time()
        lab.sh(scene.holder, "systemctl kill --signal=KILL web")
        # For so long the hook is down. It is also long enough for all moves that there will be.
        time.sleep(60)
        moved = {
            e["id"] for node in scene.nodes for e in events(lab, node) if e["event"] == "moved" and e["at"] > since
        }
        assert 1 <= len(moved) <= 2
        with listening() as hook:
            for node in scene.nodes:
                wait_until(f"{node} to have told all", functools.partial(has_told_all, lab, node), 90)
        assert sorted(event["id"] for event in hook.told if event["at"] > since) == sorted(moved)
        assert max(scene.lost().values(), default=0) < 300

        for node in scene.nodes:
            lab.sh(node, f"rm -r {BROKEN}/broken.conf && systemctl daemon-reload && systemctl reset-failed web")
        if engine == "pacemaker":
            lab.sh(scene.nodes[0], "crm_resource --cleanup")

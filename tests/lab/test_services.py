# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that follows a VIP group, a web hook that hears of its moves, and what the nodes remember of them."""

from __future__ import annotations

import functools
import json
import time
from collections.abc import Iterator
from typing import Any

import pytest

from tests.lab.conftest import ENGINES, Lab, wait_until
from tests.lab.inventories import extra
from tests.lab.scene import Scene
from tests.lab.web import WANTED, Hook, install_service, listening, pid

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
BROKEN = "/etc/systemd/system/web.service.d"
NO_START = "[Service]\\nExecStart=\\nExecStart=/bin/false\\n"
SPOOL = "/var/lib/cloudvip-notify"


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
        install_service(lab, node)
    return name


def events(lab: Lab, node: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = json.loads(lab.sh(node, "cloudvip history --json"))
    return found


def has_told_all(lab: Lab, node: str) -> bool:
    # A node that never had anything to tell has no such directory.
    return not lab.sh(node, f"test ! -d {SPOOL} || ls {SPOOL}")


def history(lab: Lab, node: str) -> list[str]:
    return [f"{event['event']} {event.get('peer') or event['node']}" for event in events(lab, node)]


def test_a_service_is_taken_over_as_it_runs_and_follows_its_vips(lab: Lab, engine: str, hook: Hook) -> None:
    options = ENGINES[engine]
    with Scene(lab) as scene:
        old, new = scene.holder, scene.others[0]
        before = pid(lab, old)
        lab.converge(INVENTORY, *options, *extra(**WANTED))
        assert scene.lost() == {}
    assert (pid(lab, old), pid(lab, new)) == (before, 0)
    assert lab.converge(INVENTORY, *options, *extra(**WANTED)).changed == {"n1": 0, "n2": 0}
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
    lab.converge(INVENTORY, *ENGINES[engine], *extra(**WANTED))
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

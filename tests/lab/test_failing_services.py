"""A pair whose essential service is slow, hangs or crashes in a loop."""

import pytest

from lab import app
from tests.lab.conftest import wait_until
from tests.lab.standing import lend
from tests.lab.testbed import Cluster

pytestmark = pytest.mark.thorough
SICK = "/run/sick"


@pytest.fixture
def pair(lab, engine, tmp_path, request):
    pair = Cluster(lab, tmp_path, "inventory/lab-pair", engine, request.config.getoption("--checkout"))
    pair.settings |= {
        "cloudvip_profile": "balanced",
        "cloudvip_services": [{"name": "app", "unit": "app", "check": app.CHECK}],
        "cloudvip_checks": [{"name": "well", "type": "script", "command": f"/usr/bin/test ! -e {SICK}"}],
    }

    def build():
        pair.everywhere(app.INSTALL)
        pair.run("site.yml")

    lab.built(f"app-{engine}", "pair", build, key=f"{pair.checkout} {pair.settings}")
    pair.everywhere(f"{app.MEND} {SICK}")
    for well in lend(pair, request):
        wait_for_service(pair, pair.holder)
        # An exit right after the start would count as a failed start.
        assert pair.stays(4)
        yield well


def wait_for_service(pair, node, seconds=30):
    def serves():
        return pair.holder == node and pair.lab.sh(node, app.ASK, check=False) == node

    wait_until(f"{node} to serve", serves, seconds)


@pytest.mark.parametrize("behaviour", ["crash-loop", "failing-start"])
def test_a_service_that_systemd_keeps_restarting_fails_over(pair, behaviour):
    old, new = pair.holder, pair.standby

    pair.lab.sh(old, app.behave(behaviour))

    wait_for_service(pair, new)
    assert pair.status(old)["failed_services"] == ["app"]


def test_a_health_check_that_fails_during_a_slow_restart_moves_the_group(pair):
    old, new = pair.holder, pair.standby
    pair.lab.sh(old, f"{app.behave('slow-start', 23)} && systemctl stop app")
    wait_until("the restart", lambda: pair.command(old, "systemctl is-active app")[1] == "activating")

    pair.lab.sh(old, f"touch {SICK}")

    wait_for_service(pair, new, 60)


def test_a_service_that_hangs_after_each_start_and_stops_slowly_fails_over(pair):
    old, new = pair.holder, pair.standby

    pair.lab.sh(old, f"{app.behave('slow-stop', 50)} && {app.behave('hang')}")

    wait_for_service(pair, new, 180)


@pytest.mark.parametrize(("command", "behaviour"), [("move", "failing-start"), ("maintenance on", "crash-loop")])
def test_the_group_returns_from_a_node_on_which_the_service_fails(pair, command, behaviour):
    holder = pair.holder
    pair.lab.sh(pair.standby, app.behave(behaviour))

    status, output = pair.command(holder, f"cloudvip {command}")

    assert (status, f"has failed, and {holder} serves it" in output) == (1, True), output
    wait_for_service(pair, holder)
    status, output = pair.command(holder, "cloudvip maintenance on")
    assert (status, "app has failed" in output) == (4, True), output


def test_a_service_that_has_failed_on_both_nodes_is_retried_within_a_minute(pair):
    pair.everywhere(app.behave("failing-start"))
    for node in pair.nodes:
        wait_until(f"a failure on {node}", lambda n=node: pair.status(n).get("failed_services"), 60)

    pair.lab.sh("n1", app.MEND)

    wait_for_service(pair, "n1", 60)


def test_restarts_by_a_person_and_a_single_crash_move_nothing(pair):
    holder = pair.holder

    pair.lab.sh(holder, f"{app.behave('slow-start', 8)} && for _ in 1 2 3; do systemctl restart app; done")
    assert pair.stays(15)
    pair.lab.sh(holder, app.CRASH)

    assert pair.stays(25)
    wait_for_service(pair, holder)

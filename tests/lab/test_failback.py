# SPDX-License-Identifier: GPL-3.0-or-later
"""A group fails back to its preferred node. The unit tests of the health service guard the limits and back-offs."""

import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.moves import without_a_gap

pytestmark = [pytest.mark.thorough, pytest.mark.timed, pytest.mark.rotate("engine")]
DELAY, BROKEN = 20, "/run/broken"
PROCESSES = "systemctl show --property MainPID cloudvip-health keepalived pacemaker"


def test_a_group_fails_back_without_a_gap_but_not_in_maintenance_with_a_failing_check_or_after_a_manual_move(two):
    def wait_for_status(text):
        wait_until(text, lambda: text in str(two.status(other)["groups"]["main"]["failback"]), 60)

    two.spoil()
    lab, preferred, other = two.lab, two.holder, two.standby
    two.settings["cloudvip_vips"][0]["preferred_node"] = preferred
    two.settings["cloudvip_checks"] = [{"name": "disk", "type": "script", "command": f"/usr/bin/test ! -e {BROKEN}"}]
    two.settings["cloudvip_failback_delay"] = DELAY
    before = [lab.sh(node, PROCESSES) for node in two.nodes]
    two.run("site.yml")
    assert ([lab.sh(node, PROCESSES) for node in two.nodes], two.holder) == (before, preferred)

    lab.sh(preferred, "cloudvip maintenance on")
    wait_for_status(f"does not fail back to {preferred}")
    lab.sh(preferred, "cloudvip maintenance off")
    wait_for_status(f"fails back to {preferred} in")

    with two.damaged(preferred, f"touch {BROKEN}", f"rm {BROKEN}"):
        wait_for_status(f"{preferred} is not ready")
    repaired = time.monotonic()
    with without_a_gap(lab) as clients:
        assert two.wait_for_move(other, 90) == preferred
        assert time.monotonic() - repaired >= DELAY
        clients.wait_for(preferred)
    for node, event in ((other, "released by"), (preferred, "moved to")):
        line = f"main {event} {node}: failback"
        wait_until(line, lambda n=node, wanted=line: wanted in lab.sh(n, "cloudvip history"))

    lab.sh(preferred, "cloudvip move main")
    wait_for_status(f"an administrator has moved it to {other}")

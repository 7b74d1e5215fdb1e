# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that is only slow keeps its VIPs."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.scene import Scene

pytestmark = pytest.mark.thorough
# This directory comes before /usr/bin in keepalived's PATH.
WRAPPER, CALLS = "/usr/local/bin/systemctl", "/run/slow-calls"
SLOW = f'#!/bin/sh\ncase "$*" in is-active*vrrp*) echo >>{CALLS}; sleep 3;; esac\nexec /bin/systemctl "$@"'


def test_a_slow_answer_of_systemd_is_no_fault(lab):
    lab.cluster("pair", "inventory/lab-pair", "keepalived")
    with Scene(lab) as scene:
        holder = scene.holder
        scene.sh(holder, f": >{CALLS}; echo '{SLOW}' >{WRAPPER}; chmod +x {WRAPPER}")
        try:
            wait_until("more slow checks than `fall`", lambda: len(scene.sh(holder, f"cat {CALLS}")) > 6, 60)
        finally:
            scene.sh(holder, f"rm {WRAPPER}")
        assert (scene.moves(), scene.vrrp(holder)) == ([], "MASTER")

# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation times of a node's addresses, which show whether a reboot would restore them."""

import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import persistence

from lab.fabric import ns
from tests.unit.plugins.module_utils._network.test_persistence import OWN


@pytest.mark.root
def test_an_addresses_creation_time_is_on_the_monotonic_clock_that_systemd_uses():
    script = f"ip link set lo up && ip address add {OWN}/24 dev lo && echo && cat"
    before = time.monotonic()
    with subprocess.Popen(
        ["unshare", "--net", "sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as node:
        node.stdout.readline()
        with ns.enter(Path(f"/proc/{node.pid}/ns/net")):
            times = persistence.creation_times()

    assert times.keys() == {"127.0.0.1", OWN}
    assert before - 1 < times[OWN] < time.monotonic() + 1

# SPDX-License-Identifier: GPL-3.0-or-later
"""The module vrrp_info, on machines that do and do not run a VRRP daemon."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

from tests.integration.agent.network import network

ROOT = Path(__file__).parents[4]
MODULE = """
import json, sys
from ansible_collections.cloudvip.ha.plugins.modules import vrrp_info
print(json.dumps(vrrp_info.running(sys.argv[1:])))
"""
# A fake VRRP daemon: it receives VRRP packets, and answers them only if it is a master.
DAEMON = """
import socket, sys
daemon = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
print("ready", flush=True)
while True:
    _, (sender, _) = daemon.recvfrom(100)
    if "master" in sys.argv:
        daemon.sendto(bytes(20), (sender, 0))
"""


def test_only_hosts_that_run_a_vrrp_daemon_are_reported(tmp_path: Path) -> None:
    with network(tmp_path) as machines:
        daemons = [
            subprocess.Popen(machines.argv(name, sys.executable, "-c", DAEMON, role), stdout=subprocess.PIPE)
            for name, role in (("n2", "backup"), ("n4", "master"))
        ]
        try:
            for daemon in daemons:
                assert daemon.stdout
                assert daemon.stdout.readline() == b"ready\n"

            # No host has the last address.
            asked = [*(f"10.0.0.{number}" for number in (2, 3, 4)), "10.0.0.99"]
            done = machines.run("n1", sys.executable, "-c", MODULE, *asked, PYTHONPATH=str(ROOT / "collections"))
        finally:
            for daemon in daemons:
                daemon.kill()

    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == ["10.0.0.2", "10.0.0.4"]

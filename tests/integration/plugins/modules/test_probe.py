# SPDX-License-Identifier: GPL-3.0-or-later
"""The module probe measures an outage as an ordinary user, with ping sockets and with the program ping."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest


@pytest.mark.parametrize(("way", "sender"), [("sockets", ""), ("program", "ping")])
@pytest.mark.root
def test_an_ordinary_user_measures_an_outage_at_400_ms_of_round_trip(way: str, sender: str) -> None:
    command = ["unshare", "--net", sys.executable, str(Path(__file__).with_name("remote_vip.py")), way]
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}

    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stderr
    measured, real = json.loads(done.stdout).values()
    assert Path(measured["program"]).name == sender
    # The machine's load coarsens the probe's resolution, and increases the timing error of the fake VIP too.
    error = 0.05 + 2 * measured["resolution"]
    assert measured["outages"] == {address: [pytest.approx(outage, abs=error)] for address, outage in real.items()}

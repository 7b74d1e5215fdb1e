# SPDX-License-Identifier: GPL-3.0-or-later
"""Several labs run at once, each in its own network namespace."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import network, paths
from lab.fabric import ns

FORWARD = Path("/proc/sys/net/ipv4/ip_forward")
MACHINE = f"cvtest-{os.getpid()}"


@pytest.fixture
def machine() -> Iterator[None]:
    """Run the test in a new network namespace that has IP forwarding off."""
    ns.create(MACHINE)
    try:
        with ns.enter(MACHINE):
            FORWARD.write_text("0\n")
            yield
    finally:
        ns.delete(MACHINE)


def links() -> list[str]:
    lines = subprocess.check_output(["ip", "-brief", "link"], text=True).splitlines()
    return [line.split("@")[0] for line in lines if line.startswith("cvl")]


@pytest.mark.usefixtures("machine")
@pytest.mark.root
def test_two_labs_get_separate_uplinks_and_removing_both_restores_the_host() -> None:
    names = [f"{letter}{os.getpid() % 10**7}" for letter in "xy"]
    first, second = map(paths.prefix, names)
    try:
        for name in names:
            network.build(name)
        reached = subprocess.run(["ip", "netns", "exec", first, "ip", "route", "get", "192.0.2.1"], check=False)
        assert reached.returncode == 0
        assert links() == [f"{first}-up", f"{second}-up"]
        routes = subprocess.check_output(["ip", "route"], text=True).splitlines()
        assert len({route.split()[0] for route in routes}) == 2, "the uplinks overlap"

        network.remove(names[0])
        assert (links(), FORWARD.read_text()) == ([f"{second}-up"], "1\n")

        network.remove(names[1])
        assert (links(), FORWARD.read_text()) == ([], "0\n")
        assert subprocess.check_output(["nft", "list", "ruleset"], text=True) == ""
    finally:
        for namespace in (first, second):
            ns.delete(namespace)

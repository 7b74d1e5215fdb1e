# SPDX-License-Identifier: GPL-3.0-or-later
"""Break a router's link or give it a defect, and see who serves the vendor afterwards."""

import contextlib
import time

from tests.lab.support.traffic import ask

# The interface of pod2. The heartbeat uses another.
LINK = "ens6"
# Seconds: the longest delay of a node's turn, and the time to notice a fault and to claim on a busy machine.
TURN, MARGIN = 60, 20


def cut_link(cluster, node):
    """Unplug pod2's interface of a node, until `heal`."""
    cluster.undo.append(lambda: cluster.control.nemesis("linkup", node, interface=LINK))
    cluster.control.nemesis("linkdown", node, interface=LINK)


@contextlib.contextmanager
def with_defect(cluster, nodes, scripts):
    with contextlib.ExitStack() as repairs:
        for node in nodes:
            repairs.enter_context(cluster.damaged(node, *scripts))
        yield


def assert_served(vips, nodes, seconds):
    """Assert that one of these nodes answers the vendor at all of these VIPs in time."""
    deadline = time.monotonic() + seconds
    while True:
        answers = {vip: ask("vendor", vip) for vip in vips}
        if any({*answers.values()} == {node} for node in nodes):
            return
        assert time.monotonic() < deadline, f"not served by {' or '.join(nodes)} within {seconds} s: {answers}"
        time.sleep(0.1)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Wherever the copy of the network fails, a closed firewall is found or called untested, and never taken for open."""

import contextlib
import errno
import inspect
import random
import sys
import threading

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import all_is_well
from cloudvip.base.comparison import Situation, compare
from cloudvip.base.fitness import UNFIT
from cloudvip.report.doctor import FIREWALL
from cloudvip.report.verdict import NodeVerdict

from tests.integration.agent.report.standby import OTHER, SHOP, node

pytestmark = pytest.mark.root
__all__ = ["node"]
_IN_CI = 12
_CLOSED = {"a VIP's ports": [], "forwarding": [":FORWARD DROP [0:0]", "-A INPUT -j ACCEPT"]}


@contextlib.contextmanager
def at_each_call(act):
    """Call `act` with the name of each function of the copy that begins, in any thread."""

    def trace(frame, _event, _argument):
        code = frame.f_code
        # A generator also runs when it is collected, and Python ignores its exceptions then.
        if "/netcopy/" in code.co_filename and not code.co_flags & inspect.CO_GENERATOR:
            act(f"{code.co_filename.rpartition('/')[2]}: {code.co_qualname}")

    threading.settrace(trace)
    sys.settrace(trace)
    try:
        yield
    finally:
        sys.settrace(None)
        threading.settrace(None)


def failing_at(step, failure, node, monkeypatch):
    """Return a context in which a step of the copy fails each time."""
    clock = node.mover.clock

    def act(name):
        if name == step and failure == "times out":
            later = clock.monotonic() + 3600
            monkeypatch.setattr(clock, "monotonic", lambda: later)
        elif name == step:
            raise OSError(errno.EIO, "the injected cause") if failure == "fails" else TypeError("the injected cause")

    return at_each_call(act)


def last_line(findings):
    untested = [each._asdict() for each in NodeVerdict(findings).untested]
    cluster = ClusterStatuses("pair", ["n1", "n2"])
    cluster.statuses["n2"] = {"untested": untested, "groups": {}}
    return all_is_well([cluster])[-1]


@pytest.mark.parametrize("count", [_IN_CI, pytest.param(None, marks=pytest.mark.slow)], ids=["some", "all"])
@pytest.mark.parametrize("failure", ["fails", "times out", "raises"])
@pytest.mark.parametrize("closed", _CLOSED)
def test_a_node_whose_copy_fails_gets_no_group_for_a_shared_defect_and_is_not_called_well(
    node, monkeypatch, closed, failure, count
):
    node.route([{"name": "acme", "destination": "10.7.0.0/24", "mapped_to": "100.64.0.0/24"}], ["80"])
    node.load(*_CLOSED[closed])
    holder = node.fitness()["main"]
    steps = set()
    with at_each_call(steps.add):
        node.fitness()
    assert holder.grave_defects
    assert len(steps) > 50

    for step in random.Random(f"{closed} {failure}").sample(sorted(steps), count or len(steps)):
        with failing_at(step, failure, node, monkeypatch):
            standby = node.fitness()["main"]
        with failing_at(step, failure, node, monkeypatch):
            findings = node.examined(lambda examined: [each for one in FIREWALL for each in one(examined)])[0]

        assert compare(Situation({SHOP, OTHER}, holder, {"n2": standby})).targets == [], step
        assert not standby.has(UNFIT), step
        if not NodeVerdict(findings).failures:
            assert not last_line(findings).startswith("All is well"), step
            assert failure == "times out" or "the injected cause" in str(findings), step

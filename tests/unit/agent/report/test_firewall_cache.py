# SPDX-License-Identifier: GPL-3.0-or-later
"""How often a node with a full routing table tries to copy its network."""

import math
from unittest.mock import Mock

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.network import TooManyRoutesError
from cloudvip.report.doctor.firewall import remembered
from cloudvip.report.doctor.node import ExaminedNode


@pytest.mark.parametrize(
    ("error", "is_health_service", "reads"),
    [(TooManyRoutesError, True, 2), (TooManyRoutesError, False, 21), (CopyError, True, 21)],
)
def test_only_the_health_service_skips_the_copy_and_only_for_ten_minutes_after_too_many_routes(
    bench, monkeypatch, error, is_health_service, reads
):
    read = Mock(side_effect=error("the cause"))
    monkeypatch.setattr(snapshot, "read", read)

    for _probe in range(21):
        node = ExaminedNode(bench.mover, bench.mover.config(), Deadline(bench.clock, math.inf))
        node.only_failures = is_health_service
        with pytest.raises(error, match="the cause"):
            remembered(node, "ports", tuple, Mock())
        bench.clock.sleep(31)

    assert read.call_count == reads


def test_a_damaged_record_of_too_many_routes_is_ignored(bench, monkeypatch):
    monkeypatch.setattr(snapshot, "read", Mock(side_effect=CopyError("read again")))
    bench.state.write("firewall-too-large", {"error": "too many routes"})
    node = ExaminedNode(bench.mover, bench.mover.config(), Deadline(bench.clock, math.inf))
    node.only_failures = True

    with pytest.raises(CopyError, match="read again"):
        remembered(node, "ports", tuple, Mock())

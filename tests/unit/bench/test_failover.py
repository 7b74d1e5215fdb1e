# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of failovers: what counts as an outage, and which figures each budget compares."""

from __future__ import annotations

from collections.abc import Sequence

import pytest

from bench import failover, report
from bench.failover import BALANCED, COUNTS, EQUAL, FAST, HOLDER, SUCCESSOR, TUTORIAL, Failovers
from bench.rig import BenchError
from lab.probe import NS_PER_MS, Sample


def packets(*answered_by: str | None) -> list[Sample]:
    """One packet every 10 ms; None was lost."""
    return [
        Sample(n, n * 10 * NS_PER_MS, None if by is None else n * 10 * NS_PER_MS + 1, by)
        for n, by in enumerate(answered_by)
    ]


def found(first: dict[str, float], last: dict[str, float]) -> list[Failovers]:
    """Return failover results for each contender and number of VIPs, from its outages of the first and last VIP."""
    return [
        Failovers(name, count, ((first[name], last[name]), (first[name] + 2, last[name] + 2)))
        for name in first
        for count in COUNTS
    ]


def test_an_outage_lasts_from_the_first_lost_packet_to_the_first_reply_of_the_new_vip_holder() -> None:
    slow = packets(HOLDER, None, None, None, SUCCESSOR, SUCCESSOR)
    quick = packets(HOLDER, HOLDER, None, SUCCESSOR, SUCCESSOR, SUCCESSOR)
    again = packets(HOLDER, None, None, SUCCESSOR, None, SUCCESSOR)
    assert failover.outages([slow, quick, again]) == (10, 20, 30)


def test_packets_still_in_flight_at_the_end_do_not_count_as_an_outage() -> None:
    assert failover.outages([packets(HOLDER, None, SUCCESSOR, *[None] * 9)]) == (10,)


@pytest.mark.parametrize(
    "samples",
    [
        packets(HOLDER, HOLDER, HOLDER),
        packets(HOLDER, None, None),
        packets(HOLDER, None, None, HOLDER),
    ],
    ids=["nothing lost", "not back", "back on the holder"],
)
def test_packet_samples_that_show_no_failover_to_the_standby_raise_an_error(samples: Sequence[Sample]) -> None:
    with pytest.raises(BenchError, match=SUCCESSOR):
        failover.outages([packets(HOLDER, None, SUCCESSOR), samples])


def test_each_failover_time_limit_is_checked_against_the_baseline_with_the_same_number_of_vips() -> None:
    outages = {
        (TUTORIAL, 1): ((4000.0,), (4400.0,)),
        (TUTORIAL, 10): ((5000.0, 20000.0), (5000.0, 20000.0)),
        (EQUAL, 10): ((3500.0, 4000.0), (4000.0, 6000.0)),
        (BALANCED, 1): ((1260.0,), (1260.0,)),
        (FAST, 1): ((840.0,), (840.0,)),
    }
    measures = failover.measures([Failovers(name, count, each) for (name, count), each in outages.items()])
    assert [m.value for m in measures] == pytest.approx([0.75, 0.25, 0.3, 0.2])
    assert [m.limit for m in measures] == [0.75, 0.25, 0.4, 0.25]
    assert all(m.ok for m in measures)


def test_exceeding_a_failover_time_limit_marks_the_benchmark_report_as_failed() -> None:
    times = {TUTORIAL: 4000.0, EQUAL: 3100.0, BALANCED: 1000.0, FAST: 500.0}
    results = found(times, times)
    measures = failover.measures(results)
    assert [m.ok for m in measures] == [False, False, True, True]
    data = report.to_json(measures, [], results, 10, {})
    assert data["ok"] is False
    assert data["failovers"][0]["first"]["values"] == [4000, 4002]

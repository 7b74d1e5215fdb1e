# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark's arithmetic: what it counts, and when it says that a budget is met."""

from __future__ import annotations

from typing import Any

import pytest

from bench import report
from bench.stats import Measure, Series, calls, first_put, is_source_check, parse_depends, per_minute, required

MS = 1_000_000
VIP = "/20160918/privateIps/ocid1.privateip.x"


def request(started_ms: int, **changes: Any) -> dict[str, Any]:
    """Return the lab's event for an API request, by default an UpdatePrivateIp call from n3."""
    event = {"kind": "api", "service": "api", "method": "PUT", "path": VIP, "instance": "n3"}
    return {**event, "started": started_ms * MS, **changes}


def ms(*values: float) -> Series:
    return Series(values, "ms")


def test_a_series_computes_its_median_and_95th_percentile() -> None:
    ten = ms(*range(1, 11))
    assert (ten.median, ten.p95) == (5.5, 10)
    twenty = ms(*range(20, 0, -1))
    assert (twenty.median, twenty.p95) == (10.5, 19)


@pytest.mark.parametrize(("ours", "ok"), [(99, True), (100, True), (101, False)])
def test_a_performance_budget_limits_the_ratio_of_our_median_to_the_median_of_the_baseline(
    ours: float, ok: bool
) -> None:
    # The result is the same on a machine that is ten times as slow.
    for slow in (1, 10):
        measure = Measure("", "", ms(1, ours * slow, 9999), ms(800 * slow, 1, 99999), 1 / 8)
        assert measure.ok is ok


@pytest.mark.parametrize(("ours", "ok"), [(6, True), (6.1, False)])
def test_without_a_baseline_a_performance_budget_is_an_absolute_limit(ours: float, ok: bool) -> None:
    assert Measure("", "", Series((ours,), "calls/min"), None, 6).ok is ok


def test_first_put_returns_the_delay_until_the_nodes_first_update_of_a_private_ip() -> None:
    events = [
        request(5),
        request(20, method="GET"),
        request(21, instance="user"),
        request(22, path="/20160918/vnics/ocid1.vnic.x"),
        request(40),
        request(30),
        {"kind": "moved", "t": 12 * MS},
    ]
    assert first_put(events, "n3", 10 * MS) == 20


def test_first_put_returns_none_if_the_node_sent_no_update_after_the_start() -> None:
    assert first_put([request(5)], "n3", 10 * MS) is None


def test_calls_to_all_cloud_services_are_counted_only_inside_the_time_window() -> None:
    inside = [request(10), request(15, service="imds"), request(19, service="federation")]
    outside = [request(9), request(20), request(15, instance="n9"), {"kind": "power", "t": 15 * MS}]
    assert calls([*outside, *inside], ["n3"], 10 * MS, 20 * MS) == inside


def test_only_reading_a_vnic_from_the_api_counts_as_a_source_destination_check() -> None:
    check = request(1, method="GET", path="/20160918/vnics/ocid1.vnic.x")
    others = [
        request(2, method="GET"),
        {**check, "method": "PUT"},
        {**check, "service": "imds", "path": "/opc/v2/vnics/"},
    ]
    assert list(filter(is_source_check, [check, *others])) == [check]


def test_the_api_call_rate_includes_a_prorated_token_renewal_if_none_fell_into_the_measured_period() -> None:
    audits = [request(n) for n in range(9)]
    assert per_minute(audits, 180, renewal=6, renewal_every=600) == pytest.approx(3.6)
    renewal = [request(10, service="imds"), request(11, service="federation"), request(12)]
    assert per_minute([*audits, *renewal], 180, renewal=6, renewal_every=600) == pytest.approx(4)


def test_the_debian_packages_that_a_package_requires_include_installed_transitive_dependencies():
    depends = parse_depends("python3.11:any (>= 3.5~), debconf | debconf-2.0, ")
    assert depends == ["python3.11", "debconf", "debconf-2.0"]
    packages = {"python3": depends, "python3.11": ["libc6"], "libc6": [], "jq": []}
    assert required(packages, ["python3"]) == {"python3", "python3.11", "libc6"}


@pytest.mark.parametrize(("counts", "runs"), [((10, 1), "of 10 runs"), ((100, 100, 10), "of 10 or 100 runs")])
def test_the_title_of_a_results_table_gives_the_number_of_benchmark_runs(counts, runs):
    measures = [Measure("claim", "", ms(*range(count)), None, None) for count in counts]
    assert runs in report.measures_table(measures).title

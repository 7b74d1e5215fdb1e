# SPDX-License-Identifier: GPL-3.0-or-later
"""In a simulated hour, a node with five VIPs stays within its share of the provider's rate limit."""

from itertools import pairwise
from unittest.mock import Mock

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Outcome, Presence
from cloudvip.core.audit import audit, retry

from tests.unit.agent.scripted import ScriptedNode

pytestmark = pytest.mark.slow
# Half of Hetzner's 3600 requests an hour, for one node of a pair.
SHARE = 900


class CountingProvider:
    """Replaces the script, and counts every call as if it had made all its requests."""

    def __init__(self):
        self.owners, self.requests, self.failing = {}, 0, ()
        self.on_claim = lambda: None

    def run(self, verb, vip, *_limits):
        self.requests += 5 if verb == "claim" else 1
        if verb == "claim":
            self.on_claim()
        if verb in self.failing:
            raise CloudError(ErrorKind.RETRYABLE, "503")
        if verb == "claim":
            self.owners[vip.name] = "n1"
        return self.owners.get(vip.name, "n2")


@pytest.fixture
def provider(monkeypatch):
    provider = CountingProvider()
    monkeypatch.setattr("cloudvip.clouds.command.script.Script.run", provider.run)
    # Fewer, longer sleeps make the simulation fast.
    monkeypatch.setattr("cloudvip.clouds.command.driver.TICK", 1.0)
    return provider


@pytest.fixture
def node(tmp_path, provider):
    del provider
    return ScriptedNode(tmp_path / "n1", tmp_path, 5)


def ticks(node, seconds, pause):
    end = node.clock.monotonic() + seconds
    while node.clock.monotonic() < end:
        yield
        node.clock.sleep(pause)


def report(node):
    """Locate the VIPs as `cloudvip status` does. Like each process of the agent, each call has a new driver."""
    return {place.presence for place in node.mover.cloud(node.config).holders(node.vips, 5).values()}


def decide(node):
    """Locate the VIPs as the engines do."""
    places = node.mover.cloud(node.config).locate(node.vips, Deadline(node.clock, 5))
    return {place.presence for place in places.values()}


def claim(node):
    return node.mover.claim("main", 120).outcome


def hold(node):
    """Audit the group as the engines do."""
    return retry(node.mover, "main") if node.state.needs_retry("main") else audit(node.mover, "main", 20, repair=True)


def test_audits_use_at_most_a_third_of_the_nodes_share_of_the_rate_limit(node, provider):
    claim(node)
    provider.requests = 0

    for _ in ticks(node, 3600, 30):
        audit(node.mover, "main", 20, repair=True)

    assert 250 <= provider.requests <= SHARE / 3


@pytest.mark.parametrize("ask", [report, decide])
def test_constant_polling_gets_answers_and_stays_within_the_rate_limit(node, provider, ask):
    claim(node)

    for _ in ticks(node, 3600, 10):
        audit(node.mover, "main", 20, repair=True)
        assert ask(node) == {Presence.HERE}

    assert provider.requests < SHARE


def test_polling_a_state_that_never_settles_respects_the_rate_limit_and_delays_no_failover(node, provider):
    claim(node)
    node.mover.release("main")

    for _ in ticks(node, 3600, 10):
        decide(node)
    assert provider.requests < SHARE

    before = node.clock.skipped
    assert claim(node) is Outcome.SUCCESS
    assert node.clock.skipped == before


def test_status_polling_and_four_moves_fit_into_a_rate_limit_of_100_requests_an_hour(tmp_path, provider):
    node = ScriptedNode(tmp_path / "n1", tmp_path, 1, command_rate_limit=100)

    for seconds in (1800, 30, 30, 1700):
        assert claim(node) is Outcome.SUCCESS
        for _ in ticks(node, seconds, 10):
            audit(node.mover, "main", 20, repair=True)
            assert report(node) == decide(node) == {Presence.HERE}
        node.mover.release("main")
        provider.owners.clear()
        node.clock.sleep(5)
        assert report(node) == decide(node) == {Presence.ELSEWHERE}

    # Hetzner counts the reads of its dedicated servers apart from the claims.
    assert provider.requests - 4 * 5 <= 50


def test_frequent_status_calls_do_not_keep_the_audit_from_getting_a_fresh_answer(node, provider):
    claim(node)
    for _ in ticks(node, 300, 1):
        report(node)
    provider.owners.clear()

    assert audit(node.mover, "main", 20, repair=True).outcome is Outcome.NOT_RUNNING


@pytest.mark.parametrize("failing", [("claim", "locate"), ("claim",)])
def test_an_engine_that_retries_through_an_outage_stays_within_the_rate_limit(node, provider, failing):
    provider.failing = failing
    claim(node)

    for _ in ticks(node, 3600, 2):
        hold(node)

    assert len(node.state.claim("main").pending) == 5
    assert provider.requests < SHARE


@pytest.mark.parametrize("vips", [1, 3])
def test_retries_are_at_most_a_minute_apart_also_with_a_low_rate_limit(tmp_path, provider, vips):
    node = ScriptedNode(tmp_path / "n1", tmp_path, vips, command_rate_limit=100 * vips)
    provider.failing, times = ("claim",), []
    provider.on_claim = lambda: times.append(node.clock.monotonic())

    claim(node)
    for _ in ticks(node, 3600, 5):
        hold(node)

    assert max(later - earlier for earlier, later in pairwise(times)) <= 60
    assert len(times) < 110
    assert provider.requests - 5 * len(times) < 25 * vips


@pytest.mark.parametrize("ask", [report, decide])
def test_polling_does_not_delay_the_retry_of_a_claim(node, provider, ask):
    for _ in ticks(node, 120, 2):
        ask(node)
    provider.on_claim = Mock(side_effect=[CloudError(ErrorKind.RETRYABLE, "503"), *[None] * 5])
    before = node.clock.skipped

    assert claim(node) is Outcome.SUCCESS
    assert node.clock.skipped - before <= 1


@pytest.mark.parametrize(("limit", "outage"), [(3600, 60), (3600, 900), (1200, 200)])
def test_despite_status_polling_a_holder_reclaims_its_vips_within_a_minute_after_an_api_outage(
    tmp_path, provider, limit, outage
):
    node = ScriptedNode(tmp_path / "n1", tmp_path, 5, command_rate_limit=limit)
    claim(node)
    provider.owners.update(vip1="other", vip2="other")

    for failing, seconds in ((("claim",), outage), ((), 60)):
        provider.failing = failing
        for _ in ticks(node, seconds, 3):
            report(node)
            hold(node)

    assert set(provider.owners.values()) == {"n1"}


def test_status_polling_during_an_api_outage_respects_the_rate_limit_and_recovers_within_ten_seconds(node, provider):
    claim(node)
    provider.failing = ("locate",)

    for _ in ticks(node, 3600, 10):
        assert report(node) == {Presence.UNKNOWN}
    assert provider.requests < SHARE / 2

    provider.failing = ()
    node.clock.sleep(10)
    assert report(node) == {Presence.HERE}


def test_a_failover_succeeds_within_ten_seconds_of_the_end_of_a_short_outage(node, provider):
    provider.failing = ("claim", "locate")
    for _ in ticks(node, 120, 5):
        claim(node)
    provider.failing, before = (), node.clock.skipped

    assert claim(node) is Outcome.SUCCESS
    assert node.clock.skipped - before <= 10

# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of a router's firewall, with more networks than it can try."""

import pytest
from cloudvip.base.fitness import DROPS_ROUTED, UNTRIED, Loss
from cloudvip.base.netcopy.trial import Copy
from cloudvip.report.doctor import FIREWALL, firewall, forwarding

from tests.integration.agent.report.standby import OTHER, SHOP, node

pytestmark = pytest.mark.root
__all__ = ["node"]
MANY = 2000


def customers(count):
    return [
        {
            "name": f"c{number}",
            "destination": f"10.{100 + number // 256}.{number % 256}.0/24",
            "mapped_to": f"100.{64 + number // 256}.{number % 256}.0/24",
            "inbound": [{"protocol": "tcp", "ports": "443", "peer": "0.0.0.0/0"}],
        }
        for number in range(count)
    ]


@pytest.fixture
def attempts(monkeypatch):
    """The connections that have been tried in a copy."""
    made, attempt = [], Copy.attempt
    monkeypatch.setattr(Copy, "attempt", lambda copy, connection: made.append(connection) or attempt(copy, connection))
    return made


def doctor(node):
    steps = *FIREWALL, forwarding.examine_networks
    return node.findings(lambda examined: [finding for step in steps for finding in step(examined)])


@pytest.mark.parametrize("policy", ["ACCEPT", "DROP"])
def test_the_health_service_tries_no_more_for_thousands_of_networks_than_for_three(node, attempts, policy):
    node.load(f":FORWARD {policy} [0:0]")
    counts = []
    for count in (3, MANY):
        node.route(customers(count))
        attempts.clear()

        fitness = node.fitness()["main"]

        counts.append(len(attempts))
        assert fitness.losses == ({Loss(each, DROPS_ROUTED) for each in (SHOP, OTHER)} if policy == "DROP" else set())
        assert not fitness.has(UNTRIED)
    assert counts[0] == counts[1]


def test_doctor_tries_no_single_network_behind_an_interface_that_forwards_nothing(node, attempts):
    node.route(customers(MANY))
    node.load(":FORWARD DROP [0:0]")

    (finding,) = doctor(node)

    assert "all traffic routed through far and near is dropped" in finding.text
    assert len(attempts) < MANY


def test_a_firewall_that_forwards_only_for_the_customers_is_no_total_loss(node):
    node.route(customers(10))
    accepted = (f"-A FORWARD -{end} 100.64.0.0/10 -j ACCEPT" for end in "sd")
    node.load(":FORWARD DROP [0:0]", *accepted)

    assert doctor(node) == []


def test_at_its_deadline_doctor_keeps_the_closed_port_that_it_has_found_and_counts_the_rest(node, monkeypatch):
    node.route(customers(250))
    node.load("-A FORWARD -d 100.64.7.0/24 -p tcp --dport 443 -j DROP")
    clock, attempt = node.mover.clock, Copy.attempt
    now = clock.monotonic()
    monkeypatch.setattr(clock, "monotonic", lambda: now)

    def slow_from_the_third_batch(copy, connection):
        nonlocal now
        now += firewall.SECONDS * connection.destination.startswith("100.64.210.")
        return attempt(copy, connection)

    monkeypatch.setattr(Copy, "attempt", slow_from_the_third_batch)

    closed, untested = doctor(node)

    assert closed.text.endswith("drops 443/tcp of `inbound` of c7")
    assert untested.text == "there was no time to try the firewall for 50 of 250 networks"

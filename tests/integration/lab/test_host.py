# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab adds forwarding rules to the host and removes them again. A network namespace replaces the host."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator

import pytest

from lab import host
from lab.fabric import ns

UPLINK = [f'{way} "cvlup1" counter packets 0 bytes 0 accept' for way in ("iifname", "oifname")]
# A chain written with nft: iptables can add rules to it, but refuses to list it.
NATIVE = "table ip filter { chain FORWARD { type filter hook forward priority 0; policy drop; ct state new drop; }; }"


@pytest.fixture
def namespace() -> Iterator[None]:
    """Run the test in a new network namespace, in place of the host's."""
    name = f"cvhost-{os.getpid()}"
    ns.create(name)
    try:
        with ns.enter(name):
            yield
    finally:
        ns.delete(name)


def rules() -> list[str]:
    return [line.strip() for line in subprocess.check_output(["nft", "list", "ruleset"], text=True).splitlines()]


@pytest.mark.usefixtures("namespace")
@pytest.mark.parametrize(
    "refusal", [["iptables", "-P", "FORWARD", "DROP"], ["iptables", "-A", "FORWARD", "-j", "REJECT"], ["nft", NATIVE]]
)
@pytest.mark.root
def test_a_host_firewall_that_drops_forwarded_packets_gets_accept_rules_for_the_lab_and_is_restored_later(
    refusal: list[str],
) -> None:
    subprocess.run(refusal, check=True)
    before = rules()

    host.allow_forwarding()

    found = rules()
    first = next(number for number, rule in enumerate(found) if "hook forward" in rule) + 1
    assert sorted(found[first : first + 2]) == UPLINK
    host.undo_allow_forwarding()
    assert rules() == before


@pytest.mark.usefixtures("namespace")
@pytest.mark.root
def test_no_forwarding_rule_is_added_to_a_host_without_a_firewall() -> None:
    host.allow_forwarding()
    assert rules() == []

    host.undo_allow_forwarding()
    assert rules() == []

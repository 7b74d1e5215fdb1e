# SPDX-License-Identifier: GPL-3.0-or-later
"""What the lab changes on the host and takes back, on something that stands for it."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator

import pytest

from lab import host
from lab.fabric import ns

UPLINK = [f'{way} "cvlup1" counter packets 0 bytes 0 accept' for way in ("iifname", "oifname")]
# iptables adds to this, and refuses to list it.
NATIVE = "table ip filter { chain FORWARD { type filter hook forward priority 0; policy drop; ct state new drop; }; }"


@pytest.fixture
def namespace() -> Iterator[None]:
    """The host's network."""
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
def test_a_host_that_refuses_to_forward_does_it_for_the_nodes_while_there_is_a_lab(refusal: list[str]) -> None:
    subprocess.run(refusal, check=True)
    before = rules()

    host.let_through()

    found = rules()
    first = next(number for number, rule in enumerate(found) if "hook forward" in rule) + 1
    assert sorted(found[first : first + 2]) == UPLINK
    host.let_through_no_more()
    assert rules() == before


@pytest.mark.usefixtures("namespace")
@pytest.mark.root
def test_a_host_without_rules_gets_none() -> None:
    host.let_through()
    assert rules() == []

    host.let_through_no_more()
    assert rules() == []

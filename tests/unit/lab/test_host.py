# SPDX-License-Identifier: GPL-3.0-or-later
"""What the lab changes on the host and takes back, on something that stands for it."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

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


@pytest.mark.parametrize("place", [".", "cpu"])
def test_the_cgroups_of_the_nodes_go_whichever_version_it_is(tmp_path: Path, place: str) -> None:
    (tmp_path / place / "cvl/libpod-1/init.scope").mkdir(parents=True)
    (tmp_path / place / "system.slice/cvl.service").mkdir(parents=True)

    host.remove_cgroups(tmp_path)

    assert [path.name for path in (tmp_path / place).iterdir()] == ["system.slice"]


def test_the_complaints_of_the_daemon_are_its_errors_or_the_end_of_its_crash(tmp_path):
    log, at = tmp_path / "server.log", "2026-01-02 03:04:05,678"
    crash = 'Traceback (most recent call last):\n  File "x.py", line 1\nOSError: address in use\n'
    log.write_text(f"{at} INFO lab: built\n{at} ERROR lab: boot failed\n{crash}{at} INFO lab: shutting down\n")
    assert host.complaints(log).splitlines() == ["lab: boot failed", "  OSError: address in use"]

    log.write_text(crash)
    assert host.complaints(log).endswith("OSError: address in use")

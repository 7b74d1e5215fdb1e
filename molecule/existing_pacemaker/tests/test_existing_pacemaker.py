# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes whose owner has not built the cluster yet get the agent, and nothing of Pacemaker."""

from testinfra.host import Host


def test_a_claim_would_work_and_only_the_resource_is_missing(host: Host) -> None:
    failures = [line for line in host.run("cloudvip doctor").stdout.splitlines() if line.startswith("failure")]

    assert "Pacemaker has no resource for group main" in failures[0]
    assert all(line.startswith("failure cluster:") for line in failures)


def test_pacemaker_is_neither_installed_nor_held(host: Host) -> None:
    assert not host.exists("pacemakerd")
    assert not host.file("/etc/apt/apt.conf.d/52cloudvip-updates").exists

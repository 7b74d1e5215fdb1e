# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the scenarios' tests: the state of the emulated cloud, and the node's name and addresses."""

from __future__ import annotations

import json
import os
import tempfile

import pytest
from testinfra.host import Host

from lab.control import Control, Status


def pytest_configure(config: pytest.Config) -> None:
    """Share one SSH connection per node, because connecting takes longer than most commands."""
    # Use a new directory for each run: a control socket from before a node's power cut would be dead.
    place = tempfile.TemporaryDirectory()
    config.add_cleanup(place.cleanup)
    os.environ["ANSIBLE_SSH_EXTRA_ARGS"] = f"-o ControlPath={place.name}/%C"


@pytest.fixture
def cloud() -> Status:
    """The lab's status: its nodes, and where the cloud delivers the VIPs."""
    return Control().status()


@pytest.fixture
def vips(cloud: Status) -> set[str]:
    """The VIPs' addresses."""
    assert cloud.floating, "expected a VIP in the cloud"
    return {vip.address for vip in cloud.floating}


@pytest.fixture
def holder(cloud: Status) -> str | None:
    """The node that the cloud delivers the VIPs to."""
    holders = {cloud.holder(vip) for vip in cloud.floating}
    assert len(holders) == 1, f"expected one holder of all VIPs: {holders}"
    return holders.pop()


@pytest.fixture
def name(host: Host) -> str:
    """The node's name."""
    return str(host.check_output("hostname"))


@pytest.fixture
def addresses(host: Host) -> set[str]:
    """The addresses on the node's interfaces, except those that linger on lo."""
    said = json.loads(host.check_output("ip -json address"))
    return {address["local"] for link in said if link["ifname"] != "lo" for address in link["addr_info"]}

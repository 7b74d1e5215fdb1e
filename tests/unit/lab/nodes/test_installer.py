# SPDX-License-Identifier: GPL-3.0-or-later
"""The network configuration that the emulated OS installer writes to a node's disk."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Interface
from pathlib import Path

import pytest

from lab.nodes.installer import Interface, install

FIRST = Interface("eth0", IPv4Interface("10.0.0.11/24"), IPv4Address("10.0.0.1"))


@pytest.fixture
def disk(tmp_path: Path) -> Path:
    for directory in ("etc/systemd/system", "etc/systemd/network", "etc/NetworkManager/system-connections", "usr/sbin"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "etc/machine-id").write_text("")
    (tmp_path / "etc/systemd/system/systemd-networkd-wait-online.service").symlink_to("/dev/null")
    return tmp_path


def test_networkmanager_gets_the_configuration_if_it_is_installed(disk: Path) -> None:
    (disk / "usr/sbin/NetworkManager").touch()

    install(disk, [FIRST])

    keyfile = disk / "etc/NetworkManager/system-connections/eth0.nmconnection"
    assert "address1=10.0.0.11/24,10.0.0.1\n" in keyfile.read_text()
    assert keyfile.stat().st_mode & 0o777 == 0o600
    assert not (disk / "etc/systemd/system/multi-user.target.wants").exists()


def test_a_disk_that_has_already_been_booted_is_not_reconfigured(disk: Path) -> None:
    (disk / "etc/machine-id").write_text("0123456789abcdef0123456789abcdef\n")

    install(disk, [FIRST])

    assert list((disk / "etc/systemd/network").iterdir()) == []

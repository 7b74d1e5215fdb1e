# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures `host`, a node with each kind of firewall, and the files of earlier releases."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.integration.roles.firewall.hosts import Host
from tests.lab.support.inventories import unpack


@pytest.fixture(params=["iptables", "nftables", "ufw"])
def host(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Host]:
    """A node whose rules let in SSH only."""
    provider, _, program = request.param.partition("-")
    with Host(tmp_path, provider, program or "nft").make() as found:
        yield found


@pytest.fixture(scope="session")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of 0.8.0, which put its rules before some bans."""
    directory = tmp_path_factory.mktemp("release")
    unpack("3bb9b85a", directory)
    return directory


@pytest.fixture(scope="session")
def last_release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of 0.9.0, which added its rules also where they lifted a limit."""
    directory = tmp_path_factory.mktemp("release")
    unpack("978522ec", directory)
    return directory

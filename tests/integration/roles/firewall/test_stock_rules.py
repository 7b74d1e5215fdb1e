# SPDX-License-Identifier: GPL-3.0-or-later
"""A node gets its ports with the zones and services that firewalld ships, and with the examples of nftables."""

from __future__ import annotations

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.test_ban_examples import SERVER, clients
from tests.integration.roles.firewall.test_placement import BOTH

pytestmark = [pytest.mark.root]


def test_a_node_in_the_zone_internal_gets_its_ports(tmp_path):
    with real_host(tmp_path, "firewalld").make() as node:
        node.run("firewall-cmd", "--set-default-zone=internal")

        assert "msg" not in node.open(SERVER)

        assert clients(node) == BOTH

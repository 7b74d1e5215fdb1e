# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of `make test`: a pair with keepalived is built on bare Debian nodes, and survives a power cut."""

from tests.lab.conftest import wait_until
from tests.lab.sites import ask
from tests.lab.testbed import Cluster

VIP = "10.10.1.50"


def test_a_new_pair_survives_a_power_cut_of_the_holder(lab, tmp_path):
    pair = Cluster(lab, tmp_path, "inventory/lab-pair", "keepalived")
    # With the profile `fast`, a busy machine makes failovers of its own. CI's other clusters have firewalld.
    pair.settings |= {"cloudvip_profile": "balanced", "firewall_provider": "auto"}
    lab.down()
    lab.up("pair")
    assert "WARNING" not in pair.run("site.yml").output
    holder, standby = pair.holder, pair.standby
    assert ask("client", VIP) == holder

    pair.cut_the_power()

    wait_until("an answer of the standby", lambda: ask("client", VIP) == standby)

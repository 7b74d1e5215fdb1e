# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers whose own firewall is flushed and restarted under traffic. test_sick_routers.py has firewalld."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.leaks import watched
from tests.lab.routers import Routers, with_the_vendor

pytestmark = pytest.mark.thorough

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
# How each is set up so that it forwards nothing, how people restart it, and how it is switched off.
FIREWALLS = {
    "nftables": (
        "sed -i '/hook forward/s/;$/; policy drop;/' /etc/nftables.conf; systemctl enable --now nftables",
        ["nft flush ruleset", "systemctl restart nftables"],
        "systemctl disable --now nftables",
    ),
    "iptables": (
        f"{INSTALL} iptables-persistent; iptables -P FORWARD DROP; netfilter-persistent save; "
        "systemctl restart netfilter-persistent",
        ["netfilter-persistent flush", "systemctl restart netfilter-persistent"],
        "netfilter-persistent flush; systemctl disable --now netfilter-persistent",
    ),
    "ufw": (f"{INSTALL} ufw; ufw allow 22/tcp; ufw --force enable", ["ufw reload"], "ufw disable"),
}


@pytest.fixture(scope="module")
def routers(lab, tmp_path_factory):
    built = Routers(lab, tmp_path_factory.mktemp("routers"), 2, "keepalived")
    built.settings["firewall_provider"] = "auto"
    lab.down()
    lab.run("up", "--topology", "customers", "--nodes", "2")
    built.run("site.yml")
    yield built
    lab.down()


@pytest.mark.parametrize("firewall", FIREWALLS)
def test_no_packet_leaks_no_connection_is_lost_and_the_nodes_hear_each_other(routers, firewall, request, tell):
    lab, (start, restarts, stop) = routers.lab, FIREWALLS[firewall]
    for node in routers.nodes:
        lab.sh(node, start)
        request.addfinalizer(lambda node=node: lab.sh(node, stop))
    routers.run("site.yml")
    wait_until("answers", lambda: routers.reached() == with_the_vendor("customer1", "customer2", "customer3"))
    holder = routers.holder
    (standby,) = set(routers.nodes) - {holder}
    elections = "journalctl --boot --identifier=cloudvip | grep -c outcome=master"
    before = lab.sh(standby, elections, check=False)

    with routers.held(50) as connections, watched() as leaks:
        for command in restarts * 20:
            lab.sh(holder, command)
            assert connections.survival().survived == 50
        if firewall == "ufw":
            # A reload that stalls between the policy and the rules, as on a busy node.
            lab.sh(standby, "ufw disable; iptables -P INPUT DROP; sleep 4; ufw --force enable")

    tell(f"{firewall}: {leaks}")
    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    assert leaks.translated > 1000
    assert lab.sh(standby, elections, check=False) == before

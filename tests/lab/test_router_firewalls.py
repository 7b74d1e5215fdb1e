# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers whose own firewall is flushed and restarted under traffic."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.leaks import watched
from tests.lab.routers import EVERYTHING
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, pytest.mark.parametrize("engine", ["keepalived"]), turn("routers' firewalls")]

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
LOAD_SAVED = "(echo flush ruleset; nft list ruleset) > /tmp/saved.nft; nft flush ruleset; nft --file /tmp/saved.nft"
# How each firewall is set up so that it forwards nothing. The saved cluster has firewalld.
SETUP = {
    "nftables": "sed -i '/hook forward/s/;$/; policy drop;/' /etc/nftables.conf; systemctl enable --now nftables",
    "iptables": f"{INSTALL} iptables-persistent; iptables -P FORWARD DROP; netfilter-persistent save; "
    "systemctl restart netfilter-persistent",
    "ufw": f"{INSTALL} ufw; ufw allow 22/tcp",
}
RESTARTS = {
    "firewalld": [LOAD_SAVED, "nft flush ruleset", "systemctl restart firewalld", "firewall-cmd --reload"],
    "nftables": ["nft flush ruleset", "systemctl restart nftables"],
    "iptables": ["netfilter-persistent flush", "systemctl restart netfilter-persistent"],
    "ufw": ["ufw reload"],
}


@pytest.mark.rotate("firewall")
@pytest.mark.parametrize("firewall", RESTARTS)
def test_no_packet_leaks_no_connection_is_lost_and_the_nodes_hear_each_other(three, firewall):
    three.spoil()
    if firewall in SETUP:
        three.everywhere(f"set -e; systemctl disable --now firewalld; {SETUP[firewall]}")
        three.settings["firewall_provider"] = firewall
        three.run("site.yml")
    if firewall == "ufw":
        three.everywhere("ufw --force enable")
    wait_until("answers", lambda: three.reached() == EVERYTHING)
    lab, holder, standby = three.lab, three.holder, three.standby
    elections = "journalctl --boot --identifier=cloudvip | grep -c outcome=master"
    before = lab.sh(standby, elections, check=False)

    with three.held(50) as connections, watched() as leaks:
        for command in RESTARTS[firewall] * 3:
            lab.sh(holder, command)
            assert connections.survival().survived == 50, command
        if firewall == "ufw":
            # A reload that stalls between the policy and the rules, as on a busy node.
            lab.sh(standby, "ufw disable; iptables -P INPUT DROP; sleep 4; ufw --force enable")

    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    assert leaks.translated > 500
    assert (three.holder, lab.sh(standby, elections, check=False)) == (holder, before)

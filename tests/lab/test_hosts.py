# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts whose interfaces share a MAC address, as a VLAN and its parent do. An elector decides first, then an engine."""

from pathlib import Path

import pytest

from tests.lab.conftest import ENGINES, other, wait_until
from tests.lab.inventories import extra
from tests.lab.sites import NODES, ask
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("shared MAC addresses"), pytest.mark.rotate("engine")]
INSIDE, DMZ = "10.20.1.50", "10.20.3.50"
VIPS = [{"name": "inside", "address": f"{INSIDE}/24"}, {"name": "dmz", "address": f"{DMZ}/24"}]
# Less than a client needs to find out by itself that its neighbour has gone.
SECONDS = 15
# Stands in for Patroni: it answers every question with the status that it was started with.
ELECTOR = """
import http.server, sys

class Question(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(sys.argv[1]))
        self.end_headers()

http.server.HTTPServer(("127.0.0.1", 8008), Question).serve_forever()
"""


def cluster(engine):
    return "inventory/lab-l2", *extra(cloudvip_engine=engine, cloudvip_vips=VIPS, firewall_provider="none")


def serving():
    """The node that answers the clients in both networks, if one does."""
    answers = {ask("neighbour", INSIDE), ask("dmzhost", DMZ)}
    return answers.pop() if len(answers) == 1 else None


@pytest.mark.parametrize("engine", ENGINES)
def test_an_engine_takes_over_from_an_elector_and_moves_the_group_when_a_vlan_disappears(lab, engine):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "none", "--topology", str(Path(__file__).with_name("two_networks.yml")))
    for node in NODES:
        lab.sh(node, "ip link set eth1 address $(cat /sys/class/net/eth0/address)")

    refused = lab.play(*cluster("external"), "-e", "cloudvip_elector=http://10.20.1.11:8008/primary")
    assert refused.returncode != 0
    assert "this node does not have 10.20.1.11" in refused.output
    assert [lab.sh(node, "ls /etc/cloudvip", check=False) for node in NODES] == ["", ""]

    lab.converge(*cluster("external"))
    for node, status in (("n1", 200), ("n2", 503)):
        lab.sh(node, f"systemd-run --unit=elector python3 -c '{ELECTOR}' {status}")
    wait_until("the leader to serve", lambda: serving() == "n1")

    # This run removes the unit of the elector's guard while the guard is running.
    lab.converge(*cluster(engine))
    old = wait_until("a holder", serving)

    lab.sh(old, "ip netns add away; ip link set eth1 netns away")

    wait_until("the other node to serve", lambda: serving() == other(old), SECONDS)
    assert DMZ not in lab.addresses(old)

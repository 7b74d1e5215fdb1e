# SPDX-License-Identifier: GPL-3.0-or-later
"""IPv6 VIPs in Oracle Cloud, on the first interface and on another one."""

import pytest

from tests.lab.conftest import ENGINES, ROOT
from tests.lab.inventories import extra
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("IPv6"), pytest.mark.rotate("engine")]
TOPOLOGY = ROOT / "lab/topologies/vrouters.yml"
VIPS = [
    {"name": "transit6", "address": "2001:db8:0:a01::50/64"},
    {"name": "pod6", "address": "2001:db8:0:a02::50/64"},
]


@pytest.mark.parametrize("engine", ENGINES)
def test_they_answer_before_and_after_a_power_cut(lab, engine, tmp_path):
    # Without IPv4 VIPs the nodes are no routers, and the flows of the default topology would have no way.
    # An IPv6 VIP needs an interface that the system configures.
    topology = tmp_path / "servers.yml"
    topology.write_text(TOPOLOGY.read_text().partition("flows:")[0].replace("bare_vnics: true", ""))
    lab.down()
    lab.run("up", "--preinstalled", "--topology", str(topology))
    lab.converge("inventory/lab", *ENGINES[engine], *extra(cloudvip_vips=VIPS, cloudvip_profile="balanced"))

    report = lab.drill("kill")

    assert report["ok"]
    assert {vip["address"] for vip in report["vips"]} == {"2001:db8:0:a01::50", "2001:db8:0:a02::50"}
    assert all(vip["holder_moved"] not in (None, vip["holder_before"]) for vip in report["vips"])
    assert all(vip["outage_ms"] > 0 for vip in report["vips"])

# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby's closed ports are compared with the holder's for each VIP."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.standbys import port_problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses

SHOP, MAIL, SIX = VIPS = "192.0.2.50", "192.0.2.51", "2001:db8::50"
CLOSES = "the firewall closes port 443 of haproxy"


def firewall(*opened):
    """The status of a node whose firewall opens port 443 at these VIPs only."""
    return {"closed_at_vips": {vip: {"tcp": [[443, 443]] * (vip not in opened)} for vip in VIPS}}


@pytest.mark.parametrize(
    ("address", "holder", "standby", "expected"),
    [
        ("*", firewall(SHOP), firewall(SHOP), []),
        ("*", firewall(SHOP), firewall(MAIL), [f"{CLOSES} at {SHOP}"]),
        ("*", firewall(*VIPS), firewall(), [CLOSES]),
        ("::", firewall(*VIPS), firewall(SHOP), [f"{CLOSES} at {SIX}"]),
        ("0.0.0.0", firewall(*VIPS), firewall(SHOP, MAIL), []),
        (SHOP, firewall(*VIPS), firewall(SHOP), []),
        # The holder's firewall could not be tried.
        ("*", {}, firewall(SHOP), []),
        # A port that the inventory declares is reported by the standby itself.
        ("*", firewall(SHOP), {**firewall(), "vip_ports": [{"address": SHOP, "protocol": "tcp", "ports": "443"}]}, []),
    ],
)
def test_a_standbys_closed_port_is_a_problem_only_at_vips_where_the_holder_serves_that_port(
    address, holder, standby, expected
):
    group = {"claimed": True, "services": {"web": "active"}, "vips": [{"address": vip} for vip in VIPS]}
    listeners = [{"address": address, "port": 443, "program": "haproxy", "unit": "web"}]
    statuses = {"n1": {**holder, "groups": {"a": group}, "listeners": listeners}, "n2": standby}

    found = port_problems(ClusterStatuses("web", ["n1", "n2"], statuses=statuses), standby)

    assert [each.text for each in found] == expected

# SPDX-License-Identifier: GPL-3.0-or-later
"""Renaming the Neutron port of a renamed VIP."""

from unittest.mock import Mock

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.port import NodePort, NodePorts
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort, NeutronSubnet
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.vip import Reservations, VipPortRequest

VIP, NODE = "192.0.2.50", "192.0.2.11"
MARKS = ("cloudvip-cluster=web", "cloudvip-vip=shop")


@pytest.mark.parametrize(("before", "after"), [("web-shop", "web-store"), ("front door", "front door")])
def test_the_port_of_a_renamed_vip_gets_the_new_tag_and_name_unless_a_user_named_it(before, after):
    neutron = Mock(subnets=lambda _: [NeutronSubnet("s", "lan", "192.0.2.0/24", None, automatic=False)])
    port = NeutronPort("p", before, "lan", "demo", "", {VIP: "s"}, description=" ".join(MARKS), tags=(*MARKS, "mine"))
    nodes = NodePorts([NeutronPort("n", "", "lan", "demo", "", {NODE: "s"})], "demo")
    request = VipPortRequest(VIP, "store", "present", None, (), (NodePort(NODE),), "store")

    found = Reservations(neutron, "web", [request], nodes, [port]).plan().result[VIP]

    assert found["display_name"] == after
    assert found["tags"] == ["cloudvip-cluster=web", "cloudvip-vip=store", "mine"]

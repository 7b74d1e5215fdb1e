# SPDX-License-Identifier: GPL-3.0-or-later
"""Which floating IP belongs to a VIP, also after the VIP got another name."""

from unittest.mock import Mock

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.floating_ip import FloatingIpRequest, FloatingIps
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import FloatingIp

MARKS = ("cloudvip-cluster=web", "cloudvip-vip=shop")
REMOVAL = "remove the floating IP 203.0.113.7"


# The VIP that was `shop` is now `store`, and there is a new `shop`.
def store(state):
    return FloatingIpRequest("store", "192.0.2.50", "port-50", "s", state, "store")


def shop(state, port_id="port-51"):
    return FloatingIpRequest("shop", "192.0.2.51", port_id, "s", state, "shop")


def planned(*requests, port_id="port-50", is_made=True):
    there = FloatingIp("ip-1", "203.0.113.7", "internet", port_id, None, " ".join(MARKS) if is_made else "", MARKS)
    neutron = Mock(floating_ips=lambda **filters: [there] if "project_id" in filters else [])
    plan = FloatingIps(neutron, "web", requests, "demo", None).plan()
    assert plan.problems == []
    return [str(step) for step in (*plan.references, *plan.leftovers)]


def test_a_renamed_vip_keeps_its_floating_ip_when_a_private_vip_gets_its_old_name():
    assert planned(store("present"), shop("absent")) == ["change the tags of the floating IP 203.0.113.7"]


@pytest.mark.parametrize("port_id", ["port-51", None])
def test_a_new_vip_does_not_delete_the_floating_ip_of_one_that_had_its_name(port_id):
    assert planned(shop("absent", port_id)) == []


def test_a_renamed_vip_that_is_no_longer_public_loses_its_floating_ip():
    assert planned(store("absent")) == [REMOVAL]


def test_a_free_floating_ip_of_a_vip_is_deleted_with_it():
    assert planned(shop("absent"), port_id=None) == [REMOVAL]


def test_a_user_supplied_floating_ip_is_only_unassigned_when_its_vip_is_no_longer_public():
    assert planned(store("absent"), is_made=False) == ["remove the assignment of the floating IP 203.0.113.7"]

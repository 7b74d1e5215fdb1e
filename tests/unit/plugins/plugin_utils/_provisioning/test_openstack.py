# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that the OpenStack modules get for a model."""

from __future__ import annotations

from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.openstack.failures import openstack_failures


def fact(number: int) -> dict[str, Any]:
    """What a node says of itself."""
    vnic = {
        "vnic_id": f"fa:16:3e:00:00:0{number}",
        "mac": f"fa:16:3e:00:00:0{number}",
        "private_ip": f"192.0.2.1{number}",
        "subnet_cidr": "192.0.2.0/24",
        "virtual_router_ip": "192.0.2.1",
        "interface": "eth0",
    }
    return {"instance_id": f"server-{number}", "tenancy_id": "project", "region": "", "vnics": [vnic]}


VNICS = {"web1": fact(1), "web2": fact(2)}


def test_a_node_whose_port_is_outside_the_security_group_is_reported_even_without_vips() -> None:
    joined = {"port-2": {"instance_id": "server-2", "addresses": ["192.0.2.12"]}}

    found = openstack_failures({"ports": {}}, {"joined": joined}, VNICS)

    assert found["web1"] == []
    assert [failure["subject"] for failure in found["web2"]] == ["security group"]
    assert "port-2" in found["web2"][0]["text"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""A topology in Neutron: the project's ports and permissions, and the instances' metadata."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from typing import Any

import httpx
import pytest
from openstack.exceptions import ForbiddenException
from starlette.types import ASGIApp

from lab.cloud.faults import Faults
from lab.openstack.metadata import Server, create_metadata
from lab.openstack.plane import Plane
from lab.openstack.provision import provision
from lab.topology import load


@pytest.fixture(scope="module")
def servers(control_plane: Plane) -> Mapping[str, Server]:
    """The servers of the topology `provider`, whose nodes are in a network that the operator owns."""
    control_plane.restore()
    return provision(control_plane, load("provider"))


def test_a_project_may_set_allowed_address_pairs_in_its_own_network_but_not_in_the_operators(
    control_plane: Plane, servers: Mapping[str, Server]
) -> None:
    member = control_plane.connect("member").network

    def allow(server: str, address: str) -> None:
        member.update_port(servers[server].nics[0].port_id, allowed_address_pairs=[{"ip_address": address}])

    allow("10.30.2.100", "10.30.2.50")
    with pytest.raises(ForbiddenException, match="update_port:allowed_address_pairs"):
        allow("10.30.1.11", "10.30.1.50")


def told(metadata: ASGIApp, address: str, document: str) -> Any:
    """Return the metadata document that a client with this address gets, or the HTTP status of the error."""

    async def ask() -> httpx.Response:
        transport = httpx.ASGITransport(metadata, client=(address, 1))
        async with httpx.AsyncClient(transport=transport, base_url="http://metadata") as client:
            return await client.get(f"/openstack/latest/{document}")

    answer = asyncio.run(ask())
    return answer.json() if answer.is_success else answer.status_code


def test_the_metadata_service_gives_an_instance_its_id_project_and_ports(
    control_plane: Plane, servers: Mapping[str, Server]
) -> None:
    (port,) = control_plane.connect("admin").network.ports(fixed_ips="ip_address=10.30.1.11")
    assert (port.status, port.binding_vif_type) == ("ACTIVE", "ovs")
    metadata = create_metadata(servers, Faults(), lambda _: None)

    itself = told(metadata, "10.30.1.11", "meta_data.json")
    assert (itself["uuid"], itself["project_id"], itself["name"]) == (port.device_id, port.project_id, "n1")
    (link,) = told(metadata, "10.30.1.11", "network_data.json")["links"]
    assert (link["vif_id"], link["ethernet_mac_address"]) == (port.id, port.mac_address)
    assert told(metadata, "10.30.1.11", "user_data") == 404
    assert told(metadata, "10.30.1.99", "meta_data.json") == 404

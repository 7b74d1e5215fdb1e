# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenStack's metadata service. It identifies the calling instance by the connection's source address."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Interface
from typing import Any

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response
from starlette.routing import Route
from starlette.types import ASGIApp

from lab.cloud.faults import FaultMiddleware, Faults
from lab.cloud.http import CALLER, Events, caller_by_address

_NOBODY = "unknown"


@dataclass(frozen=True)
class Nic:
    port_id: str
    network_id: str
    mac: str
    address: IPv4Interface
    gateway: str
    """The address of the subnet's router, which is also its DNS server."""


@dataclass(frozen=True)
class Server:
    """An instance, as Nova would know it."""

    id: str
    name: str
    project_id: str
    nics: Sequence[Nic]


def meta_data(server: Server) -> dict[str, Any]:
    return {
        "uuid": server.id,
        "name": server.name,
        "hostname": f"{server.name}.novalocal",
        "project_id": server.project_id,
        "availability_zone": "nova",
        "launch_index": 0,
        "devices": [],
        "dedicated_cpus": [],
    }


def network_data(server: Server) -> dict[str, Any]:
    links = [f"tap{nic.port_id[:11]}" for nic in server.nics]
    return {
        "links": [
            {"id": link, "vif_id": nic.port_id, "type": "ovs", "mtu": 1500, "ethernet_mac_address": nic.mac}
            for link, nic in zip(links, server.nics, strict=True)
        ],
        "networks": [
            {
                "id": f"network{number}",
                "type": "ipv4",
                "link": link,
                "ip_address": str(nic.address.ip),
                "netmask": str(nic.address.netmask),
                "routes": [] if number else [{"network": "0.0.0.0", "netmask": "0.0.0.0", "gateway": nic.gateway}],
                "network_id": nic.network_id,
                "services": [{"type": "dns", "address": nic.gateway}],
            }
            for number, (link, nic) in enumerate(zip(links, server.nics, strict=True))
        ],
        "services": [{"type": "dns", "address": nic.gateway} for nic in server.nics],
    }


_DOCUMENTS: Mapping[str, Callable[[Server], dict[str, Any]]] = {
    "meta_data.json": meta_data,
    "network_data.json": network_data,
}


def create_metadata(servers: Mapping[str, Server], faults: Faults, report: Callable[[dict[str, Any]], None]) -> ASGIApp:
    """Create the metadata service. `servers` maps source addresses to servers, and may change later."""

    async def document(request: Request) -> Response:
        server = next((each for each in servers.values() if each.name == request.scope["state"][CALLER]), None)
        make = _DOCUMENTS.get(request.path_params["name"])
        return JSONResponse(make(server)) if server and make else PlainTextResponse("Not Found", 404)

    def identify(address: str) -> str | None:
        return servers[address].name if address in servers else None

    app = FaultMiddleware(Starlette(routes=[Route("/openstack/latest/{name}", document)]), faults, _service_of)
    return Events(app, report, _service_of, caller_by_address(identify, _NOBODY))


def _service_of(_path: str) -> str:
    return "imds"

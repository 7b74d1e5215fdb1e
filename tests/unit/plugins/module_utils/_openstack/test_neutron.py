# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that the client sends to Neutron. The modules' tests use a real Neutron."""

from __future__ import annotations

from collections.abc import Iterable
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._fields import ResponseFieldError
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.neutron import Neutron
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort, Pair
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import SecurityRule

MAC = "fa:16:3e:00:00:01"
PORT = {
    **dict.fromkeys(("name", "description", "device_id", "device_owner"), ""),
    **{key: [] for key in ("fixed_ips", "tags", "allowed_address_pairs", "security_groups")},
    "id": "p",
    "network_id": "lan",
    "project_id": "mine",
    "mac_address": MAC,
    "port_security_enabled": False,
}


class Network:
    """A fake of the SDK's client that returns `pages` for port listings, and records queries and changes."""

    def __init__(self, *extensions: str, pages: Iterable[dict[str, Any]] = ()) -> None:
        self.known, self.pages = [{"alias": alias} for alias in extensions], list(pages)
        self.queries: list[dict[str, Any]] = []
        self.changes: list[dict[str, Any]] = []

    def request(self, path: str, _method: str, params: dict[str, Any]) -> Any:
        self.queries.append(params)
        body = {"extensions": self.known} if path == "/extensions" else self.pages.pop(0)
        return SimpleNamespace(status_code=200, json=lambda: body)

    def update_port(self, port_id: str, **attributes: Any) -> None:
        self.changes.append({"id": port_id, **attributes})


def neutron(network: Any) -> Neutron:
    return Neutron(SimpleNamespace(network=network, current_project_id="mine"), RetryPolicy(0))


@pytest.mark.parametrize(
    ("extensions", "revision", "tries"),
    [
        (("revision-if-match",), 3, 1),
        (("revision-if-match",), None, 0),
        (("standard-attr-revisions",), 3, 0),
    ],
)
def test_a_dry_run_update_of_allowed_address_pairs_is_sent_only_if_neutron_supports_if_match(
    extensions: tuple[str, ...], revision: int | None, tries: int
) -> None:
    network = Network(*extensions)
    port = NeutronPort("p", "", "lan", "demo", MAC, {}, revision=revision)

    neutron(network).check_pairs(port, [Pair("192.0.2.50", MAC)])

    assert len(network.changes) == tries


@pytest.mark.parametrize(("project_id", "owner"), [("mine", {}), ("theirs", {"project_id": "theirs"})])
def test_an_administrator_creates_objects_in_the_project_of_the_nodes(project_id: str, owner: dict[str, str]) -> None:
    made: list[dict[str, Any]] = []

    def note(**attributes: Any) -> None:
        made.append({key: value for key, value in attributes.items() if key == "project_id"})

    client = neutron(SimpleNamespace(create_ip=note, create_security_group=note, create_security_group_rule=note))

    client.create_floating_ip("internet", "p", "cloudvip-cluster=web", project_id)
    client.create_security_group("peers", "cloudvip-cluster=web", project_id)
    client.add_rule("g", SecurityRule("ingress", "112", "self"), project_id)

    assert made == [owner] * 3


@pytest.mark.parametrize(
    ("field", "extension", "attribute", "default"),
    [
        ("port_security_enabled", "port-security", "port_security", True),
        ("allowed_address_pairs", "allowed-address-pairs", "pairs", ()),
        ("security_groups", "security-group", "security_group_ids", ()),
        ("description", "standard-attr-description", "description", ""),
        ("tags", "standard-attr-tag", "tags", ()),
    ],
)
def test_a_port_field_may_be_missing_from_a_response_only_if_neutron_lacks_its_api_extension(
    field: str, extension: str, attribute: str, default: object
) -> None:
    pages = [{"ports": [{key: value for key, value in PORT.items() if key != field}]}]

    (port,) = neutron(Network("router", pages=pages)).ports()
    with pytest.raises(ResponseFieldError, match=f"List ports has no ports.{field} for p,"):
        neutron(Network(extension, pages=pages)).ports()

    assert getattr(port, attribute) == default


def test_a_null_name_or_description_of_a_port_is_read_as_empty() -> None:
    (port,) = neutron(Network(pages=[{"ports": [{**PORT, "name": None, "description": None}]}])).ports()

    assert (port.name, port.description) == ("", "")


def test_all_pages_of_a_listing_are_read_although_the_next_link_names_an_unreachable_host() -> None:
    links = [{"rel": "next", "href": "http://neutron.invalid/v2.0/ports?project_id=mine&limit=1&marker=p"}]
    network = Network(pages=[{"ports": [PORT], "ports_links": links}, {"ports": [{**PORT, "id": "q"}]}])

    assert [port.id for port in neutron(network).ports(project_id="mine")] == ["p", "q"]
    assert network.queries[1] == {"project_id": ["mine"], "limit": ["1"], "marker": ["p"]}

# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the routes, networks, tags and OCIDs of a VIP in ``cloudvip_vips``."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network, IPv6Network, ip_address
from typing import cast

from ...module_utils._oci.records import GROUPS_PER_VNIC
from .._base.problems import Problems, check_keys, read_entries
from .._base.values import format_value, parse_collection, quoted, text
from .addresses import Network

_NETWORK = {4: "an IPv4 network, such as 192.0.2.0/24", 6: "an IPv6 network, such as 2001:db8::/64"}
ROUTE_KEYS = {"route_table_id": "the ID of a route table", "destination": _NETWORK[4]}


@dataclass(frozen=True)
class CloudRoute:
    """A rule of a VCN's route table whose next hop is a VIP."""

    route_table_id: str
    destination: IPv4Network


def check_ocid(variable: str, value: object, kind: str, expectation: str, problems: Problems) -> None:
    """Report an error unless the value is an OCID of the resource type `kind`."""
    if not re.fullmatch(rf"ocid1\.{kind}\.\S+", str(value)):
        problems.add(variable, value, f"{expectation}, which begins with ocid1.{kind}.")


def read_nsg_ids(value: object, label: str, has_ports: bool, problems: Problems) -> tuple[str, ...]:
    """Parse the network security groups of a POD. With `has_ports`, its VNICs also need room for a group of ours."""
    value = parse_collection(value or [])
    given = value if isinstance(value, list) else [value]
    for each in given:
        check_ocid(label, each, "networksecuritygroup", "the OCID of a network security group", problems)
    found = tuple(dict.fromkeys(map(str, given)))
    if len(found) + has_ports > GROUPS_PER_VNIC:
        taken = ", and `ports` needs one" if has_ports else ""
        problems.add_message(
            f"{label} has {len(found)} groups: expected fewer, as a VNIC has at most {GROUPS_PER_VNIC}{taken}"
        )
    return found


def read_defined_tags(value: object, label: str, problems: Problems) -> dict[str, dict[str, str]]:
    """Parse a VIP's Oracle Cloud defined tags into namespace -> tags. Terraform's NAMESPACE.KEY is accepted too."""
    value = parse_collection(value)
    if not isinstance(value, Mapping):
        problems.add(label, value, "a mapping, such as {Operations: {CostCenter: web}}")
        return {}
    found: dict[str, dict[str, str]] = {}
    for name, given in value.items():
        namespace, dot, key = str(name).partition(".")
        tags = read_tags({key: given} if dot else given, f"{label}.{namespace}", problems)
        found.setdefault(namespace, {}).update(tags)
    return {namespace: tags for namespace, tags in found.items() if tags}


def read_tags(value: object, label: str, problems: Problems) -> dict[str, str]:
    """Parse the free-form tags for a VIP's cloud objects."""
    value = parse_collection(value)
    if not isinstance(value, Mapping):
        problems.add(label, value, "a mapping, such as {team: network}")
        return {}
    tags = {}
    for key, tag in value.items():
        name = text(key)
        read = text(tag)
        if name is None or read is None:
            example = f"{quoted(key) if name is None else name}: {quoted(tag)}"
            problems.add(
                f"{label}.{format_value(key) if name is None else name}", tag, f"a text in quotes, such as {example}"
            )
        elif re.search(r"[.\s]", name):
            problems.add(f"{label}.{name}", tag, "a key without dots and blanks, which the cloud refuses")
        else:
            tags[name] = read
    return tags


def parse_routes(value: object, label: str, id_prefix: str, problems: Problems) -> tuple[CloudRoute, ...]:
    """Return the route rules whose next hop is a VIP.

    :param id_prefix: the prefix that a route table's ID has in this cloud
    """
    expectation = f"a list of rules, each with {' and '.join(ROUTE_KEYS)}"
    routes = [
        _parse_route(entry, where, id_prefix, problems)
        for where, entry in read_entries(label, value, ROUTE_KEYS, expectation, problems)
    ]
    return tuple(route for route in routes if route)


def _parse_route(entry: object, label: str, id_prefix: str, problems: Problems) -> CloudRoute | None:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping with the keys {' and '.join(ROUTE_KEYS)}")
        return None
    before = len(problems.messages)
    check_keys(entry, label, list(ROUTE_KEYS), ROUTE_KEYS, problems)
    table = entry.get("route_table_id")
    destination = entry.get("destination")
    if table is not None and not re.fullmatch(rf"{re.escape(id_prefix)}\S+", str(table)):
        problems.add(f"{label}.route_table_id", table, f"{ROUTE_KEYS['route_table_id']}, which begins with {id_prefix}")
    network = None
    if destination is not None:
        network = parse_destination(destination, f"{label}.destination", problems)
    if len(problems.messages) > before or network is None:
        return None
    return CloudRoute(str(table), network)


def parse_destination(value: object, variable: str, problems: Problems) -> IPv4Network | None:
    return cast("IPv4Network | None", parse_network(value, variable, 4, problems))


def parse_network(value: object, variable: str, version: int, problems: Problems) -> Network | None:
    """Parse a network or a single address of one IP version. If it is invalid, add a problem and return None."""
    address, slash, _length = str(value).partition("/")
    try:
        network = (IPv4Network if version == 4 else IPv6Network)(str(value), strict=False)
    except ValueError:
        problems.add(variable, value, _NETWORK[version])
        return None
    key = variable.rpartition(".")[2]
    if "%" in address:
        expectation = _NETWORK[version]
    elif slash and network.network_address != ip_address(address):
        single = f"{address}/{network.max_prefixlen}"
        expectation = f"a network or one address; write {key}: {network} or {key}: {single}"
    elif not slash and address.endswith((".0", "::")):
        usual_length = 24 if version == 4 else 64
        length = 0 if network.network_address.is_unspecified else usual_length
        expectation = f"the prefix length of the network too, such as {address}/{length}"
    else:
        return network
    problems.add(variable, value, expectation)
    return None

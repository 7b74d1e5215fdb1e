# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the entries of ``cloudvip_vips`` and ``cloudvip_pods``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._base.problems import Entries, Problems, checked_entry, read_choice, read_entries, read_name, read_text, suggest
from .._base.settings import Settings
from .._base.types import ModelPort
from .._base.values import match_node as meant_node
from .._base.values import parse_int, switch
from .._clouds import CLOUDS, cloud_named
from .._clouds.record import CloudRecord
from .addresses import Address, read_address
from .generated import combine
from .networks import ROUTER_KEYS, RouterSettings, parse_router_settings
from .open_ports import parse_open_ports
from .routes import CloudRoute, check_ocid, parse_routes, read_defined_tags, read_nsg_ids, read_tags

STATES = ("present", "absent")
# Below the minimum of IPv6, the kernel deletes all IPv6 addresses of the interface.
_SMALLEST_MTU = 1280
VIP_KEYS = (
    "name",
    "address",
    "prefix",
    "group",
    "preferred_node",
    "interface",
    "state",
    "id",
    "display_name",
    "tags",
    "defined_tags",
    "public_ip",
    "routes",
    "ports",
    "mtu",
    *ROUTER_KEYS,
)
REQUIRED_KEYS = {
    "name": "a name of its own, such as name: shop",
    "address": "an unused address of the subnet, such as address: 192.0.2.50",
    "prefix": "the prefix length of the address's subnet, such as prefix: 24",
}
EXAMPLE = "{name: shop, address: 192.0.2.50, prefix: 24}"
# The keys of a VIP that only some clouds support.
CLOUD_KEYS = ("id", "display_name", "tags", "defined_tags", "public_ip", "routes")
# A POD is a VIP in a subnet of its own, for which each node gets a dedicated interface.
POD_KEYS = (*VIP_KEYS, "subnet_id", "nsg_ids")
POD_REQUIRED_KEYS = {**REQUIRED_KEYS, "subnet_id": "the OCID of the POD's subnet"}

DEFAULT_GROUP = "main"


@dataclass(frozen=True)
class VipEntry:
    """A parsed entry of ``cloudvip_vips`` or ``cloudvip_pods``, with defaults.

    :param prefix: the prefix length; 0 if it was optional and not given
    :param raw: the raw values from the inventory, by key, for error messages
    """

    label: str
    name: str
    address: Address
    prefix: int
    group: str
    preferred_node: str | None
    interface: str | None
    state: str
    id: str | None
    display_name: str
    tags: Mapping[str, str]
    defined_tags: Mapping[str, dict[str, str]]
    public_ip: bool | None
    routes: tuple[CloudRoute, ...]
    ports: tuple[ModelPort, ...]
    mtu: int | None
    router_settings: RouterSettings
    subnet_id: str | None
    nsg_ids: tuple[str, ...]
    raw: Mapping[str, Any]


def parse_vips(raw: object, settings: Settings, problems: Problems) -> list[VipEntry]:
    """Return the valid VIPs and PODs, and add the errors of the others to `problems`."""
    before = len(problems.messages)
    vips = _entries("vips", raw, settings.generated_vips, VIP_KEYS, f"a list of VIPs, such as [{EXAMPLE}]", problems)
    pods = pod_entries(settings, problems)
    cloud = CLOUDS.get(settings.cloud)
    if pods and cloud and not cloud.pods:
        expectation = f"nothing, as nodes get no interfaces with cloudvip_cloud: {settings.cloud}; write cloudvip_vips"
        problems.add("cloudvip_pods", settings.pods, expectation)
    if not vips and not pods and len(problems.messages) == before:
        expectation = f"at least one VIP, such as [{EXAMPLE}]; to remove a VIP, keep it listed with state: absent"
        problems.add("cloudvip_vips", raw, expectation)
    parsed = [parse_vip(entry, label, VIP_KEYS, REQUIRED_KEYS, settings, problems) for label, entry in vips]
    parsed += [parse_vip(entry, label, POD_KEYS, POD_REQUIRED_KEYS, settings, problems) for label, entry in pods]
    for entry in settings.dropped:
        parsed.append(parse_vip(entry, f"The removed VIP {entry['name']}", POD_KEYS, {}, settings, problems))
    return [vip for vip in parsed if vip is not None]


def pod_entries(settings: Settings, problems: Problems) -> Entries:
    """Return the entries of ``cloudvip_generated_pods`` and ``cloudvip_pods``."""
    expectation = "a list of PODs, each with name, address, prefix and subnet_id"
    return _entries("pods", settings.pods, settings.generated_pods, POD_KEYS, expectation, problems)


def _entries(
    kind: str, own: object, generated: object, keys: Sequence[str], expectation: str, problems: Problems
) -> Entries:
    return combine(
        read_entries(f"cloudvip_generated_{kind}", generated, keys, expectation, problems),
        read_entries(f"cloudvip_{kind}", own, keys, expectation, problems),
    )


def parse_vip(
    entry: object,
    label: str,
    keys: Sequence[str],
    required: Mapping[str, str],
    settings: Settings,
    problems: Problems,
) -> VipEntry | None:
    """Parse one VIP or POD entry. If it is invalid, add the errors to `problems` and return None.

    :param label: the entry's name in error messages
    :param keys: the allowed keys
    :param required: required key -> the expected value, for error messages
    """
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping with the keys {', '.join(required)}, such as {EXAMPLE}")
        return None
    before = len(problems.messages)
    if "/" in str(entry.get("address")):
        required = {key: expectation for key, expectation in required.items() if key != "prefix"}
    label, given = checked_entry(entry, label, keys, required, problems)
    names = {key: read_name(f"{label}.{key}", given[key], problems) for key in ("name", "group") if key in given}
    text_keys = ("interface", "id", "display_name")
    texts = {key: read_text(f"{label}.{key}", given[key], problems) for key in text_keys if key in given}
    _check_cloud_keys(given, label, settings, problems)
    cloud = cloud_named(settings.cloud)
    address, prefix = read_address(given, label, problems, cloud.routes_addresses or not cloud.has_ports)
    version = 4 if address is None else address.version
    routes = _read_routes(given, label, version, cloud, problems)
    state = read_choice(f"{label}.state", given.get("state", "present"), STATES, problems)
    public_ip = _read_public_ip(given, label, version, problems)
    if "subnet_id" in given:
        check_ocid(f"{label}.subnet_id", given["subnet_id"], "subnet", POD_REQUIRED_KEYS["subnet_id"], problems)
    preferred = _read_preferred_node(given, label, settings.nodes, problems)
    tags = read_tags(given.get("tags", {}), f"{label}.tags", problems)
    defined_tags = read_defined_tags(given.get("defined_tags", {}), f"{label}.defined_tags", problems)
    router_settings = parse_router_settings(given, label, version, problems)
    # The IP version of `from` depends on the address.
    ports = parse_open_ports(given.get("ports"), f"{label}.ports", version, problems) if address else ()
    nsg_ids = read_nsg_ids(given.get("nsg_ids"), f"{label}.nsg_ids", bool(ports), problems)
    mtu = _read_mtu(given["mtu"], f"{label}.mtu", cloud, problems) if "mtu" in given else None
    if len(problems.messages) > before or address is None:
        return None
    return VipEntry(
        label=label,
        name=str(names["name"]),
        address=address,
        prefix=prefix or 0,
        group=names.get("group") or DEFAULT_GROUP,
        preferred_node=preferred,
        interface=texts.get("interface"),
        state=str(state),
        id=texts.get("id"),
        display_name=texts.get("display_name") or f"{settings.cluster}-{names['name']}",
        tags=tags,
        defined_tags=defined_tags,
        public_ip=public_ip,
        routes=routes,
        ports=ports,
        mtu=mtu,
        router_settings=router_settings,
        subnet_id=given.get("subnet_id"),
        nsg_ids=nsg_ids,
        raw=given,
    )


def _read_routes(
    given: Mapping[str, Any], label: str, version: int, cloud: CloudRecord, problems: Problems
) -> tuple[CloudRoute, ...]:
    if given.get("routes") and version == 6:
        problems.add(f"{label}.routes", given["routes"], "[]: a route for IPv6 cannot lead to an address")
        return ()
    return parse_routes(given.get("routes", []), f"{label}.routes", cloud.route_table, problems)


def _read_public_ip(given: Mapping[str, Any], label: str, version: int, problems: Problems) -> bool | None:
    """Return whether the VIP is to have a public IP, or None if the entry does not say."""
    public_ip = switch(given.get("public_ip"))
    if "public_ip" in given and public_ip is None:
        problems.add(f"{label}.public_ip", given["public_ip"], "true or false: the cloud chooses the address")
    elif public_ip and version == 6:
        problems.add(f"{label}.public_ip", True, "false: an IPv6 address needs no other one to be public")
    return public_ip


def _read_preferred_node(given: Mapping[str, Any], label: str, nodes: Sequence[str], problems: Problems) -> str | None:
    preferred = meant_node(given.get("preferred_node"), nodes)
    if "preferred_node" in given and preferred not in nodes:
        expectation = f"one of the nodes {', '.join(nodes)}{suggest(given['preferred_node'], nodes)}"
        problems.add(f"{label}.preferred_node", given["preferred_node"], expectation)
    return preferred


def _check_cloud_keys(given: Mapping[str, Any], label: str, settings: Settings, problems: Problems) -> None:
    cloud = CLOUDS.get(settings.cloud)
    for key in CLOUD_KEYS:
        if cloud and key not in cloud.vip_keys and given.get(key):
            problems.add(
                f"{label}.{key}",
                given[key],
                f"nothing, as this key is not supported with cloudvip_cloud: {settings.cloud}",
            )


def check_duplicates(vips: Sequence[VipEntry], problems: Problems) -> None:
    """Refuse two VIPs of a cluster with the same name, address or other unique value."""
    owners: dict[tuple[str, object], str] = {}
    for vip in vips:
        unique: list[tuple[str, object, object, str]] = [
            ("name", vip.name, vip.raw["name"], "a name of its own"),
            ("address", vip.address, vip.raw["address"], "an address of its own"),
        ]
        if vip.id:
            unique.append(("id", vip.id, vip.raw["id"], "an ID of its own"))
        if vip.public_ip is not None:
            expectation = "a name of its own, by which its public IP is found"
            unique.append(("display_name", vip.display_name, vip.display_name, expectation))
        unique += [
            ("routes", route, f"{route.destination} in {route.route_table_id}", "one VIP per table and destination")
            for route in vip.routes
        ]
        for key, value, written, expectation in unique:
            if (key, value) in owners:
                problems.add(f"{vip.label}.{key}", written, f"{expectation}: {owners[key, value]} has this one")
            owners.setdefault((key, value), vip.label)


def preferred_nodes(vips: Sequence[VipEntry], nodes: Sequence[str], problems: Problems) -> dict[str, str]:
    """Return the preferred node of each VIP group that has one."""
    preferred: dict[str, str] = {}
    for vip in vips:
        if vip.preferred_node is None or vip.preferred_node not in nodes:
            continue
        first = preferred.setdefault(vip.group, vip.preferred_node)
        if first != vip.preferred_node:
            expectation = f"'{first}' as for the other VIPs of group '{vip.group}', which move together"
            problems.add(f"{vip.label}.preferred_node", vip.preferred_node, expectation)
    return preferred


def _read_mtu(value: object, label: str, cloud: CloudRecord, problems: Problems) -> int | None:
    """Return the MTU, or None if it is invalid."""
    mtu = parse_int(value, _SMALLEST_MTU, cloud.largest_mtu)
    if mtu is None:
        limits = f"from {_SMALLEST_MTU}, the minimum of IPv6, to {cloud.largest_mtu}, the maximum in {cloud.title}"
        problems.add(label, value, f"a number of bytes {limits}, such as 1500")
    return mtu

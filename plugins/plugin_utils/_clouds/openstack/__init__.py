# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `CloudRecord` of OpenStack. Neutron reserves the VIPs, and a node takes one over with gratuitous ARP."""

from __future__ import annotations

from typing import Any

from ..._base.problems import Problems
from ..._base.settings import Settings
from ..._base.types import Model
from ..record import CloudRecord, Data, Tags, VariableLookup


def _check_fencing(settings: Settings, _tags: Tags, problems: Problems) -> None:
    cloud = settings.fencing_cloud
    if settings.fencing != "openstack":
        if cloud:
            problems.add("cloudvip_fencing_cloud", cloud, "cloudvip_fencing: openstack beside it, or no such line")
        return
    if not cloud:
        expected = "the cloud of clouds.yaml with the credential that the nodes get for fencing"
        problems.add("cloudvip_fencing_cloud", None, f"{expected}. See docs/fencing.md#the-credential-in-openstack")
    for node, fact in (settings.facts or {}).items():
        if fact and not fact.get("instance_id"):
            problems.add_message(
                f"cloudvip_fencing = 'openstack': expected {node} to know which server it is, from the metadata "
                "service, a config drive or its firmware"
            )


def _identity(inputs: VariableLookup) -> tuple[str, dict[str, Any]]:
    return "cloudvip.ha.vnic_facts", {"cloud": "openstack", "metadata_url": inputs("node_openstack_metadata_url")}


def _of_vips(model: Model, found: Data) -> tuple[Model, dict[str, Data]]:
    # Check mode creates no port, and Neutron has none for an address in a subnet with SLAAC.
    return model, {address: {"id": port["id"]} for address, port in found["vips"].items() if port["id"]}


CLOUD = CloudRecord(
    title="OpenStack",
    role="openstack",
    variables=("openstack_cloud", "openstack_config_file", "openstack_metadata_url", "openstack_region"),
    switches=("openstack_access_rules", "openstack_security"),
    has_ports=True,
    vip_keys=("display_name", "tags", "public_ip"),
    check=_check_fencing,
    identity=_identity,
    # A node only announces a VIP and makes no API call, so it needs no ID of the VIP's port.
    on_node=lambda _vip, _binding: {},
    fences=True,
    fencing_credential=True,
    standby_is_blind=True,
    objects="the VIPs' ports, address pairs and floating IPs, and the security groups 'cloudvip-{cluster}*'",
    checks_removal=True,
    kinds=("address", "public address", "address pair", "security group"),
    of_vips=_of_vips,
)

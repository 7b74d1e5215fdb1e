# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `CloudRecord` of Oracle Cloud: its variables, its capabilities, and the settings for its nodes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..record import CloudRecord, VariableLookup
from . import fencing, private_ips


def _node_settings(inputs: VariableLookup, vnic: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "tenancy_id": vnic["tenancy_id"],
        "instance_id": vnic["instance_id"],
        "endpoint": inputs("vip_agent_oci_endpoint"),
        "federation_endpoint": inputs("vip_agent_oci_federation_endpoint"),
        "metadata_url": inputs("vip_agent_oci_metadata_url"),
        "ca_bundle": inputs("vip_agent_oci_ca_bundle") or None,
    }


CLOUD = CloudRecord(
    title="Oracle Cloud",
    role="oci",
    variables=(
        "oci_auth_type",
        "oci_ca_bundle",
        "oci_config_file",
        "oci_config_profile",
        "oci_domain",
        "oci_endpoint",
        "oci_identity_endpoint",
        "oci_metadata_url",
        "oci_region",
        "oci_timeout",
    ),
    switches=("oci_cli", "oci_iam", "oci_security", "oci_whole_verbs"),
    exclusive=True,
    has_ports=True,
    vip_keys=("display_name", "tags", "defined_tags", "public_ip", "routes"),
    pods=True,
    # A VNIC holds 65 IPv4 addresses, its own included, and 32 IPv6 addresses.
    most_vips={4: 64, 6: 32},
    largest_mtu=9000,
    check=fencing.check,
    identity=lambda inputs: ("cloudvip.ha.vnic_facts", {"cloud": "oci", "metadata_url": inputs("node_metadata_url")}),
    on_node=private_ips.on_node,
    node_settings=_node_settings,
    topic_settings=lambda inputs: {"notification_endpoint": inputs("vip_agent_oci_notification_endpoint")},
    units=("cloudvip-token.timer",),
    time_server="169.254.169.254",
    fences=True,
    excess_fencing=fencing.excess,
    checks_removal=True,
    tries_assumptions=True,
    kinds=(
        "address",
        "public address",
        "route",
        "interface",
        "source check",
        "security group",
        "policy",
        "dynamic group",
    ),
    of_vips=private_ips.of_vips,
    objects=(
        "the VIPs' private IPs with their public IPs and routes, the VNICs of PODs, the security groups, and the "
        "policies and the dynamic group 'cloudvip-{cluster}'"
    ),
)

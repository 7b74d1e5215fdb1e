# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `CloudRecord` of AWS: its variables, its capabilities, and the settings and files for its nodes."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import Any

from ..record import CloudRecord, VariableLookup
from .objects import of_vips


def _metadata_url(inputs: VariableLookup) -> str:
    return str(inputs("cloudvip_aws_metadata_url") or "http://169.254.169.254/latest")


def _node_settings(inputs: VariableLookup, fact: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "instance_id": fact["instance_id"],
        "region": fact["region"],
        "endpoint": inputs("cloudvip_aws_node_endpoint") or f"https://ec2.{fact['region']}.{fact['realm_domain']}",
        "metadata_url": _metadata_url(inputs),
    }


def _on_node(vip: Mapping[str, Any], binding: Mapping[str, Any]) -> dict[str, Any]:
    own = vip.get("cloud") or {}
    interface = binding["vnic_id"]
    if "routes" not in own:
        raise ValueError(
            f"the model lacks the objects of VIP {vip['name']!r}: expected the one that the role aws has completed"
        )
    anchor = own["anchors"].get(interface)
    return {
        "interface_id": interface,
        "routes": own["routes"],
        **({"subnet_id": own["subnet_id"]} if own["subnet_id"] else {}),
        **({"allocation_id": own["allocation_id"], "anchor": anchor} if anchor else {}),
    }


def _node_files(fact: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the drop-ins that keep the network tools of AWS images from re-adding a released VIP.

    A released VIP stays assigned to the network interface in AWS until another node claims it.
    """
    names = [each["interface"] for each in fact["vnics"] if each["interface"]]
    # The numeric prefix of the .network file that amazon-ec2-net-utils writes depends on the distribution.
    used = {posixpath.basename(each.get("network_file") or "") for each in fact["vnics"]}
    files = {f"70-{name}.network" for name in names} | {
        file for file in used if file.partition("-")[2].removesuffix(".network") in names
    }
    return [
        *(
            {"src": "aws-ec2net_alias.conf.j2", "dest": f"/etc/systemd/network/{file}.d/ec2net_alias.conf"}
            for file in sorted(files)
        ),
        {"src": "aws-nm-cloud-setup.conf.j2", "dest": "/etc/systemd/system/nm-cloud-setup.service.d/50-cloudvip.conf"},
        # Only with one interface, because this setting would also keep cloud-init from configuring further ones.
        {"src": "aws-cloud-init.cfg.j2", "dest": "/etc/cloud/cloud.cfg.d/90-cloudvip.cfg", "wanted": len(names) == 1},
    ]


CLOUD = CloudRecord(
    title="AWS",
    role="aws",
    variables=(
        "aws_ca_bundle",
        "aws_config_file",
        "aws_metadata_url",
        "aws_node_endpoint",
        "aws_profile",
        "aws_route_tables",
    ),
    switches=("aws_disposable_instance_store", "aws_iam", "aws_security"),
    exclusive=True,
    has_ports=True,
    routes_addresses=True,
    route_table="rtb-",
    vip_keys=("display_name", "tags", "public_ip", "routes"),
    largest_mtu=9001,
    identity=lambda inputs: ("cloudvip.ha.ec2_facts", {"metadata_url": _metadata_url(inputs)}),
    on_node=_on_node,
    node_settings=_node_settings,
    node_files=_node_files,
    units=("cloudvip-token.timer",),
    time_server="169.254.169.123",
    fences=True,
    checks_removal=True,
    tries_assumptions=True,
    kinds=(
        "address",
        "reservation",
        "public address",
        "route",
        "source check",
        "security group",
        "policy",
        "role",
        "instance profile",
        "membership",
    ),
    of_vips=of_vips,
    objects="the VIPs' addresses, routes and Elastic IPs, the security groups, and the policy 'cloudvip-{cluster}'",
)

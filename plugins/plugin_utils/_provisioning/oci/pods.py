# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Work out which VNICs the nodes need for their PODs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._oci.vnic_attachment import pod_vnic_name
from ..._base.problems import ModelError, RefusalError
from ..._model import new_pods
from ..._model.ports import Port
from ..._model.vips import VipEntry
from ..preview import Preview, Result
from .inputs import OciInputs


def plan_pods(given: OciInputs, cloud: Preview) -> Result:
    """Return the addresses to reserve and the VNICs to attach for PODs that lack a VNIC, and these `changes`."""
    pods = [pod.raw for pod in _new_pods(given.pods, given.cluster, given.vnics, given.generated_pods)]
    wanted = oci_new_addresses(pods, given.cluster, given.vnics)
    planned = (
        cloud.require("oci_private_ip", cluster=given.cluster, private_ips=wanted)["private_ips"] if wanted else {}
    )
    attachments = oci_new_vnics(pods, given.cluster, given.vnics)
    if with_groups := [each for each in attachments if "nsg_ids" in each]:
        # Refuse a group that the VNICs cannot join before any address is reserved.
        cloud.require("oci_vnic_attachment", compartment_id=given.compartment_id, attachments=with_groups)
    return {
        # Do not rename an existing private IP here: only the cluster's plan knows whether the user created it.
        "private_ips": [{**each, "display_name": None} if planned[each["address"]]["id"] else each for each in wanted],
        "attachments": attachments,
        "changes": [
            *(f"cloud: add the private IP {address}" for address, found in planned.items() if not found["id"]),
            *vnic_changes(attachments),
        ],
    }


def vnic_changes(attachments: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return a line for each VNIC to attach."""
    return [f"cloud: add a VNIC for {each['label']}" for each in attachments]


def oci_new_vnics(pods: object, cluster: str, vnics: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the option `attachments` of `cloudvip.ha.oci_vnic_attachment` for PODs for which a node has no VNIC."""
    wanted: dict[tuple[str, str], dict[str, Any]] = {}
    for pod in _new_pods(pods, cluster, vnics):
        for node, fact in vnics.items():
            if any(Port.from_fact(vnic).network_of(pod.address) for vnic in fact["vnics"]):
                continue
            attachment = _attachment(fact["instance_id"], str(pod.subnet_id), cluster, pod.name, node)
            if pod.address.version == 4:
                attachment["vip"] = str(pod.address)
            attachment = wanted.setdefault((node, str(pod.subnet_id)), attachment)
            if pod.nsg_ids:
                attachment["nsg_ids"] = list(dict.fromkeys([*attachment.get("nsg_ids", ()), *pod.nsg_ids]))
    return list(wanted.values())


def oci_new_addresses(pods: object, cluster: str, vnics: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the option `private_ips` of `cloudvip.ha.oci_private_ip` for PODs for which a node has no VNIC."""
    lacking = {attachment["subnet_id"] for attachment in oci_new_vnics(pods, cluster, vnics)}
    return [
        {
            "address": str(pod.address),
            "subnet_id": pod.subnet_id,
            "vnic_ids": [
                vnic["vnic_id"]
                for fact in vnics.values()
                for vnic in fact["vnics"]
                if Port.from_fact(vnic).network_of(pod.address)
            ],
            "display_name": pod.display_name,
            "tags": dict(pod.tags),
            **({"defined_tags": dict(pod.defined_tags)} if pod.defined_tags else {}),
            "label": f"cloudvip_pods ({pod.name}).address",
        }
        for pod in _new_pods(pods, cluster, vnics)
        if pod.subnet_id in lacking
    ]


def _new_pods(pods: object, cluster: str, nodes: Iterable[str], generated: object = None) -> list[VipEntry]:
    try:
        return new_pods(pods, cluster, list(nodes), generated)
    except ModelError as error:
        raise RefusalError(str(error)) from error


def _attachment(instance_id: str, subnet_id: str, cluster: str, pod: str, node: str) -> dict[str, Any]:
    return {
        "instance_id": instance_id,
        "subnet_id": subnet_id,
        # PODs in the same subnet share a VNIC.
        "display_name": pod_vnic_name(cluster, subnet_id),
        "state": "present",
        "label": f"cloudvip_pods ({pod}) on {node}",
    }

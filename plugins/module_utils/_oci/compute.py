# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the OCI Compute API calls on instances and VNIC attachments."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from typing import Any

from .._retry import RetryPolicy
from .caller import Caller, none_if_not_found
from .errors import ModuleError, OciError
from .item import Item, require_known
from .network import NetworkApi
from .vnic_attachment import AttachedVnic, VnicAttachment, VnicAttachmentRequest

_ATTACHING = "ATTACHING"
ATTACHED = "ATTACHED"
_DETACHED = "DETACHED"


class ComputeApi(Caller):
    """Client for VNIC attachments. Every method raises ApiError; methods that wait also raise ModuleError.

    :param client: the SDK's ComputeClient
    """

    def __init__(self, oci: Any, client: Any, network: NetworkApi, retry: RetryPolicy) -> None:
        super().__init__(oci, client, retry)
        self._network = network

    def vnic_attachments(self, compartment_id: str, instance_id: str) -> list[VnicAttachment]:
        """Return an instance's VNIC attachments in state ATTACHED or ATTACHING."""
        found = self._list("ListVnicAttachments", "list_vnic_attachments", compartment_id, instance_id=instance_id)
        # A VNIC in a VLAN has no subnet, and cannot carry a VIP.
        items = (self._completed(a, "GetVnicAttachment", "get_vnic_attachment") for a in found if not a.get("vlan_id"))
        return [_attachment(item) for item in items if item.require("lifecycle_state") in (_ATTACHING, ATTACHED)]

    def attached(self, attachment: VnicAttachment) -> AttachedVnic:
        """Wait until an attachment is complete, and return its VNIC."""
        if attachment.lifecycle_state == _ATTACHING:
            attachment = self._retry.poll(
                f"the VNIC attachment {attachment.id} to become {ATTACHED}",
                lambda: self._read(attachment.id),
                lambda current: current.lifecycle_state != _ATTACHING,
            )
        if attachment.lifecycle_state != ATTACHED:
            raise ModuleError(f"The VNIC attachment {attachment.id} failed: it became {attachment.lifecycle_state}.")
        vnic = self._network.vnic(str(attachment.vnic_id))
        return AttachedVnic(**vars(vnic), attachment_id=attachment.id, instance_id=attachment.instance_id)

    def attach_vnic(self, request: VnicAttachmentRequest) -> VnicAttachment:
        """Start attaching a new VNIC without a public IP. Does not wait for the attachment to complete."""
        models = self._oci.core.models
        details = models.AttachVnicDetails(
            instance_id=request.instance_id,
            create_vnic_details=models.CreateVnicDetails(
                subnet_id=request.subnet_id,
                display_name=request.display_name,
                private_ip=request.private_ip,
                nsg_ids=list(request.nsg_ids) or None,
                skip_source_dest_check=request.skip_source_dest_check,
                freeform_tags=dict(request.tags) or None,
                # In a public subnet, the cloud would otherwise assign a public IP.
                assign_public_ip=False,
            ),
        )
        return _attachment(self._create("AttachVnic", "attach_vnic", details))

    def detach_vnic(self, vnic: AttachedVnic) -> None:
        """Detach a VNIC, which deletes it, and wait until it is gone."""

        def attempt() -> VnicAttachment:
            current = self._read(vnic.attachment_id)
            if current.lifecycle_state == ATTACHED:
                try:
                    self._call("DetachVnic", "detach_vnic", current.id, should_retry=lambda _: False)
                except OciError as error:
                    # If a response was lost, OCI rejects a blind retry. So ignore the error: the next poll reads the
                    # attachment's state, and detaches again only if needed.
                    if error.kind != "retryable":
                        raise
            return current

        self._retry.poll(
            f"the VNIC {vnic.id} to be detached", attempt, lambda current: current.lifecycle_state == _DETACHED
        )

    def detach_from(self, compartment_id: str, instance_id: str, vnic_id: str) -> None:
        """Detach a VNIC from an instance and wait until it is gone. Does nothing if it is not attached."""
        for attachment in self.vnic_attachments(compartment_id, instance_id):
            if attachment.vnic_id == vnic_id:
                self.detach_vnic(self.attached(attachment))

    def instance_of(self, vnic_id: str) -> str | None:
        """Return the OCID of the instance that a VNIC is attached to, or None if that cannot be read."""

        def read() -> list[Item]:
            compartment_id = require_known(self._network.vnic(vnic_id).compartment_id)
            return self._list("ListVnicAttachments", "list_vnic_attachments", compartment_id, vnic_id=vnic_id)

        return next((each.get("instance_id") for each in none_if_not_found(read) or ()), None)

    def instance_names(self, vnic_ids: Iterable[str | None]) -> dict[str, str]:
        """Return the display name of each VNIC's instance, for error messages. Unreadable instances are skipped."""
        names = {}
        for vnic_id in filter(None, vnic_ids):
            with contextlib.suppress(ModuleError):
                if instance_id := self.instance_of(vnic_id):
                    names[vnic_id] = self._item("GetInstance", "get_instance", instance_id).require("display_name")
        return names

    def subnet_cidrs(self, subnet_id: str) -> list[str]:
        """Return a subnet's IPv4 CIDR blocks, in the order in which OCI lists them."""
        return [cidr for cidr in self._network.subnet(subnet_id).cidrs if ":" not in cidr]

    def instance_state(self, instance_id: str) -> str | None:
        """Return an instance's lifecycle state, or None if it does not exist or the controller may not read it."""
        found = none_if_not_found(lambda: self._item("GetInstance", "get_instance", instance_id))
        return None if found is None else str(found.get("lifecycle_state") or "UNKNOWN")

    def _read(self, attachment_id: str) -> VnicAttachment:
        return _attachment(self._item("GetVnicAttachment", "get_vnic_attachment", attachment_id))


def _attachment(item: Item) -> VnicAttachment:
    state = item.require("lifecycle_state")
    vnic_id = item.require("vnic_id") if state == ATTACHED else item.get("vnic_id")
    return VnicAttachment(item.require("id"), item.require("instance_id"), item.require("subnet_id"), vnic_id, state)

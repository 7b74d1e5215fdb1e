# SPDX-License-Identifier: GPL-3.0-or-later
"""VNICs and their attachments."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from lab.cloud.errors import ApiError, incorrect_state, invalid
from lab.cloud.records import added, changed, find, now, without
from lab.cloud.state.addresses import Addresses
from lab.cloud.state.objects import (
    VNICS_PER_INSTANCE,
    AnyAddress,
    Vnic,
    VnicAttachment,
    attachment_of,
    bound,
    new_name,
    primary_of,
)
from lab.topology import mac, ocid


class Vnics(Addresses):
    async def update_vnic(self, vnic_id: str, changes: Mapping[str, Any], if_match: str | None = None) -> Vnic:
        """Update the Vnic fields in `changes`. As in OCI, an update that changes nothing keeps the ETag."""
        vnic = find(self._state.vnics, vnic_id, if_match)
        if replace(vnic, **changes) != vnic:
            vnic = changed(vnic, **changes)
        await self._commit(replace(self._state, vnics=added(self._state.vnics, vnic)))
        return vnic

    async def attach_vnic(
        self,
        instance_id: str,
        subnet_id: str,
        *,
        address: str | None = None,
        display_name: str | None = None,
        attachment_name: str | None = None,
        **fields: Any,
    ) -> VnicAttachment:
        """Attach a new secondary VNIC; `fields` sets further attributes.

        Its state is ATTACHING until `settle` is called.
        """
        instance = find(self.instances, instance_id)
        subnet = find(self.subnets, subnet_id)
        if instance.lifecycle_state not in ("RUNNING", "STOPPED"):
            raise incorrect_state(f"The instance {instance.id} is {instance.lifecycle_state}.")
        if any(a.instance_id == instance.id and a.lifecycle_state.endswith("ING") for a in self.attachments.values()):
            message = f"The instance {instance.id} is currently being modified, try again later."
            raise ApiError(409, "Conflict", message)
        siblings = [v for v in self._state.vnics.values() if v.instance_id == instance.id]
        if len(siblings) >= VNICS_PER_INSTANCE:
            raise ApiError(
                400, "LimitExceeded", f"The instance {instance.id} has the maximum number of VNICs of its shape."
            )
        key = ocid("vnic", secrets.token_hex(16))
        vnic = Vnic(
            key,
            instance.id,
            instance.name,
            _next_interface(siblings),
            1 + max(v.index for v in siblings),
            mac(key),
            subnet.id,
            self._address(subnet, address),
            instance.availability_domain,
            display_name or new_name("vnic"),
            now(),
            **fields,
        )
        primary = primary_of(vnic)
        attachment = attachment_of(vnic, "ATTACHING", attachment_name)
        state = replace(
            self._state,
            vnics=added(self._state.vnics, vnic),
            private_ips=added(self._state.private_ips, primary),
            route_tables={k: bound(t, primary) for k, t in self._state.route_tables.items()},
            attachments=added(self._state.attachments, attachment),
        )
        await self._commit(state)
        return attachment

    async def detach_vnic(self, attachment_id: str, if_match: str | None = None) -> None:
        """Detach and delete a secondary VNIC and its addresses; the attachment says DETACHING until `settle`.

        Reserved addresses remain, unassigned. Oracle does not document this, but their lifetime is independent of a
        VNIC. Route rules that point at the deleted addresses remain, and drop their packets.
        """
        attachment = find(self._state.attachments, attachment_id, if_match)
        if attachment.lifecycle_state != "ATTACHED":
            raise incorrect_state(f"The VNIC attachment {attachment.id} is {attachment.lifecycle_state}.")
        vnic = self._state.vnics[attachment.vnic_id]
        if vnic.is_primary:
            # OCI rejects this too, but does not document the error.
            raise invalid(f"The VNIC {vnic.id} is the primary one of its instance and cannot be detached.")
        state = replace(
            self._state,
            vnics=without(self._state.vnics, vnic.id),
            private_ips=_left(self._state.private_ips, vnic.id),
            ipv6s=_left(self._state.ipv6s, vnic.id),
            attachments=added(self._state.attachments, changed(attachment, lifecycle_state="DETACHING")),
        )
        await self._commit(state)
        orphans = [
            changed(p, private_ip_id=None)
            for p in self.public_ips.values()
            if p.private_ip_id is not None and p.private_ip_id not in self._state.private_ips
        ]
        self._state = replace(self._state, public_ips=added(self._state.public_ips, *orphans))

    async def terminate(self, name: str) -> None:
        """Mark an instance as TERMINATED and delete its VNICs. Its reserved addresses remain, unassigned."""
        instance = self.instance_named(name)
        state = self._state
        for vnic in [v for v in state.vnics.values() if v.instance == name]:
            state = replace(state, private_ips=_left(state.private_ips, vnic.id), ipv6s=_left(state.ipv6s, vnic.id))
            state = replace(state, vnics=without(state.vnics, vnic.id))
        ended = [
            changed(a, lifecycle_state="DETACHED") for a in state.attachments.values() if a.instance_id == instance.id
        ]
        await self._commit(replace(state, attachments=added(state.attachments, *ended)))
        self.instances[instance.id] = changed(instance, lifecycle_state="TERMINATED")

    def settle(self, attachments: Iterable[VnicAttachment]) -> None:
        """Advance these VNIC attachments from ATTACHING to ATTACHED, or from DETACHING to DETACHED.

        The API calls this when a client reads an attachment, so the client sees the transitional state once.
        """
        outcome = {"ATTACHING": "ATTACHED", "DETACHING": "DETACHED"}
        under_way = (a for a in attachments if a.lifecycle_state in outcome)
        over = (changed(a, lifecycle_state=outcome[a.lifecycle_state]) for a in under_way)
        self._state = replace(self._state, attachments=added(self._state.attachments, *over))


def _next_interface(siblings: Iterable[Vnic]) -> str:
    """Return the guest's interface name for the next VNIC. The first is ens3, and the disk takes PCI slot 4."""
    slots = [int(v.interface.removeprefix("ens")) for v in siblings if v.interface.startswith("ens")]
    return f"ens{1 + max([4, *slots])}"


def _left(records: Mapping[str, AnyAddress], vnic_id: str) -> dict[str, AnyAddress]:
    """Return the addresses that remain after a VNIC is deleted. Its reserved ones become unassigned."""
    return {
        k: changed(r, vnic_id=None) if r.vnic_id == vnic_id else r
        for k, r in records.items()
        if r.vnic_id != vnic_id or r.lifetime == "RESERVED"
    }

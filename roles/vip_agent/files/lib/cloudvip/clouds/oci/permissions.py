# SPDX-License-Identifier: GPL-3.0-or-later
"""Which permissions the calls of a takeover and of fencing need, by Oracle's policy reference for the core services."""

from typing import Dict, Sequence, Tuple

from cloudvip.base.findings import Finding, Level

MOVE = ("VNIC_ASSIGN", "VNIC_UNASSIGN")
# UpdateIpv6 needs those of MOVE only for a move.
NEEDED: Dict[str, Tuple[str, ...]] = {
    "ListPrivateIps": ("PRIVATE_IP_READ",),
    "GetPrivateIp": ("PRIVATE_IP_READ",),
    "UpdatePrivateIp": ("PRIVATE_IP_UPDATE", *MOVE),
    "ListIpv6s": ("IPV6_READ", "SUBNET_READ"),
    "GetIpv6": ("IPV6_READ",),
    "UpdateIpv6": ("IPV6_UPDATE", *MOVE),
    "GetVnic": ("VNIC_READ",),
    "GetInstance": ("INSTANCE_READ",),
    "ListInstances": ("INSTANCE_READ",),
    "InstanceAction": ("INSTANCE_POWER_ACTIONS",),
}
# The creation of an address needs these. Oracle does not document whether the first VNIC of a reserved address does.
FIRST_VNIC = {"UpdatePrivateIp": ("PRIVATE_IP_ASSIGN", "SUBNET_ATTACH"), "UpdateIpv6": (*MOVE, "SUBNET_ATTACH")}
_REFUSED = (
    "a policy has to say the next line, where <group> is the nodes' dynamic group. A new policy or dynamic group takes "
    "up to some minutes to work, a changed matching rule up to an hour. Is this instance in the group, and the "
    "compartment that of the VIPs and VNICs?\n"
)


def scope(compartment_id: str) -> str:
    """Where a statement holds."""
    # A tenancy's root compartment has the tenancy's OCID, and the policy language another word for it.
    root = compartment_id.startswith("ocid1.tenancy.")
    return "tenancy" if root else f"compartment id {compartment_id or '<compartment>'}"


def statement(permissions: Sequence[str], compartment_id: str = "") -> str:
    """The policy statement that allows it, with placeholders for what this node does not know."""
    return f"allow dynamic-group <group> to {{{', '.join(permissions)}}} in {scope(compartment_id)}"


def first_vnic_refused(operation: str, text: str) -> Finding:
    """What to do if the nodes may update an unassigned address, but not assign it."""
    needed = FIRST_VNIC[operation]
    text += f"; giving the address its first VNIC needs more than updating it, probably {' or '.join(needed)}"
    remedy = "add the next line to a policy of your own, where <group> is the nodes' dynamic group, and run again\n"
    return Finding(Level.FAILURE, operation, text, remedy + statement(needed), True, operation)


def refused(operation: str, text: str, lacking: Sequence[str] = (), compartment_id: str = "") -> Finding:
    """What to do about a call that the API does not permit.

    lacking: at least one of these, if that is known to be only a part of what the operation needs.
    """
    needed = NEEDED[operation]
    permissions = tuple(lacking) or needed
    text += f"; it needs {', '.join(needed)}"
    if permissions != needed:
        text += f", of which it lacks {' or '.join(permissions)}"
    remedy = _REFUSED + statement(needed, compartment_id)
    return Finding(Level.FAILURE, operation, text, remedy, True, operation, permissions)

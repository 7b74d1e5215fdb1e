# SPDX-License-Identifier: GPL-3.0-or-later
"""The IAM permissions that takeovers and fencing need, according to Oracle's policy reference for core services."""

from typing import Dict, Sequence, Tuple

from cloudvip.base.findings import Finding, Level

MOVE = ("VNIC_ASSIGN", "VNIC_UNASSIGN")
# The permissions of each API operation. UpdateIpv6 needs the MOVE permissions only when it changes the VNIC.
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
# Creating an address needs these permissions. Oracle does not document whether the first assignment of a reserved
# address to a VNIC needs them too.
FIRST_VNIC = {"UpdatePrivateIp": ("PRIVATE_IP_ASSIGN", "SUBNET_ATTACH"), "UpdateIpv6": (*MOVE, "SUBNET_ATTACH")}
_REFUSED = (
    "run site.yml, which restores the cluster's policy. A policy of your own has to say the next line, where <group> "
    "is the nodes' dynamic group. A new policy or dynamic group takes up to some minutes to work, a changed matching "
    "rule up to an hour. Is this instance in the group, and the compartment that of the VIPs and VNICs?\n"
)


def scope(compartment_id: str) -> str:
    """Return the location clause of a policy statement: "tenancy" or "compartment id OCID"."""
    # The root compartment has the tenancy's OCID, and the policy language calls it "tenancy".
    root = compartment_id.startswith("ocid1.tenancy.")
    return "tenancy" if root else f"compartment id {compartment_id or '<compartment>'}"


def statement(permissions: Sequence[str], compartment_id: str = "") -> str:
    """Return the policy statement that grants the permissions, with placeholders for the values that are unknown."""
    return f"allow dynamic-group <group> to {{{', '.join(permissions)}}} in {scope(compartment_id)}"


def first_vnic_refused(operation: str, text: str) -> Finding:
    """Return the finding for a node that may update an unassigned address, but not assign it to a VNIC."""
    needed = FIRST_VNIC[operation]
    text += f"; giving the address its first VNIC needs more than updating it, probably {' or '.join(needed)}"
    remedy = "add the next line to a policy of your own, where <group> is the nodes' dynamic group, and run again\n"
    return Finding(Level.FAILURE, operation, text, remedy + statement(needed), True, operation)


def refused(operation: str, text: str, lacking: Sequence[str] = (), compartment_id: str = "") -> Finding:
    """Return the finding for a denied API call, with the policy statement that would permit it.

    lacking: the node lacks at least one of these permissions. The default is all that the operation needs.
    """
    needed = NEEDED[operation]
    permissions = tuple(lacking) or needed
    text += f"; it needs {', '.join(needed)}"
    if permissions != needed:
        text += f", of which it lacks {' or '.join(permissions)}"
    remedy = _REFUSED + statement(needed, compartment_id)
    return Finding(Level.FAILURE, operation, text, remedy, True, operation, permissions)

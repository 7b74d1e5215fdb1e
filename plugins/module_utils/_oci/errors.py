# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Convert the OCI SDK's exceptions to ApiError, classified for retries and with advice for the user."""

from __future__ import annotations

import ssl
from collections.abc import Iterator
from typing import Any

from .._cloud_errors import ApiError, CloudErrorKind, ModuleError, PlanError, WaitError
from .grants import advice

__all__ = ["PERMISSIONS", "ModuleError", "OciError", "PlanError", "WaitError", "classify"]

# The permissions that each operation needs, from Oracle's policy references for the core services and IAM. They do not
# list the VnicDetach operations, so those entries have the permissions that a deletion needs to unassign.
PERMISSIONS = {
    "GetVnic": "VNIC_READ",
    "UpdateVnic": "VNIC_UPDATE, and for a change of the network security groups NETWORK_SECURITY_GROUP_UPDATE_MEMBERS, "
    "VNIC_ASSOCIATE_NETWORK_SECURITY_GROUP",
    "ListPrivateIps": "PRIVATE_IP_READ",
    "GetPrivateIp": "PRIVATE_IP_READ",
    "CreatePrivateIp": "PRIVATE_IP_CREATE, PRIVATE_IP_ASSIGN, VNIC_ASSIGN, SUBNET_ATTACH",
    "UpdatePrivateIp": "PRIVATE_IP_UPDATE, VNIC_ASSIGN, VNIC_UNASSIGN",
    "PrivateIpVnicDetach": "PRIVATE_IP_UNASSIGN, VNIC_UNASSIGN",
    "DeletePrivateIp": "PRIVATE_IP_DELETE, PRIVATE_IP_UNASSIGN, VNIC_UNASSIGN, SUBNET_DETACH",
    "ListIpv6s": "IPV6_READ, and SUBNET_READ for a subnet or VNIC_READ for a VNIC",
    "GetIpv6": "IPV6_READ",
    "CreateIpv6": "IPV6_CREATE, SUBNET_ATTACH, VNIC_ASSIGN",
    "UpdateIpv6": "IPV6_UPDATE, VNIC_ASSIGN, VNIC_UNASSIGN",
    "Ipv6VnicDetach": "IPV6_UPDATE, VNIC_UNASSIGN",
    "DeleteIpv6": "IPV6_DELETE, SUBNET_DETACH, VNIC_UNASSIGN",
    "GetSubnet": "SUBNET_READ",
    "GetSecurityList": "SECURITY_LIST_READ",
    "ListRouteTables": "ROUTE_TABLE_READ",
    "GetRouteTable": "ROUTE_TABLE_READ",
    "UpdateRouteTable": "ROUTE_TABLE_UPDATE, PRIVATE_IP_ROUTE_TABLE_ATTACH, PRIVATE_IP_ROUTE_TABLE_DETACH",
    "ListVnicAttachments": "VNIC_ATTACHMENT_READ, INSTANCE_INSPECT",
    "GetVnicAttachment": "VNIC_ATTACHMENT_READ",
    "AttachVnic": "INSTANCE_ATTACH_SECONDARY_VNIC, VNIC_ATTACH, VNIC_CREATE, SUBNET_ATTACH, and for a network security "
    "group NETWORK_SECURITY_GROUP_UPDATE_MEMBERS, VNIC_ASSOCIATE_NETWORK_SECURITY_GROUP",
    "DetachVnic": "INSTANCE_DETACH_SECONDARY_VNIC, VNIC_DETACH, VNIC_DELETE, SUBNET_DETACH",
    "GetInstance": "INSTANCE_READ",
    "PublishMessage": "ONS_TOPIC_PUBLISH",
    "InstanceAction": "INSTANCE_POWER_ACTIONS",
    "ListPublicIps": "PUBLIC_IP_READ",
    "GetPublicIp": "PUBLIC_IP_READ",
    "GetPublicIpByPrivateIpId": "PUBLIC_IP_READ",
    "CreatePublicIp": "PUBLIC_IP_CREATE, PUBLIC_IP_ASSIGN_PRIVATE_IP, PRIVATE_IP_ASSIGN_PUBLIC_IP",
    "UpdatePublicIp": "PUBLIC_IP_UPDATE, PUBLIC_IP_ASSIGN_PRIVATE_IP, PUBLIC_IP_UNASSIGN_PRIVATE_IP, "
    "PRIVATE_IP_ASSIGN_PUBLIC_IP, PRIVATE_IP_UNASSIGN_PUBLIC_IP",
    "DeletePublicIp": "PUBLIC_IP_DELETE, PUBLIC_IP_UNASSIGN_PRIVATE_IP, PRIVATE_IP_UNASSIGN_PUBLIC_IP",
    "ListNetworkSecurityGroups": "NETWORK_SECURITY_GROUP_READ",
    "GetNetworkSecurityGroup": "NETWORK_SECURITY_GROUP_READ",
    "CreateNetworkSecurityGroup": "NETWORK_SECURITY_GROUP_CREATE, VCN_ATTACH",
    "UpdateNetworkSecurityGroup": "NETWORK_SECURITY_GROUP_UPDATE",
    "DeleteNetworkSecurityGroup": "NETWORK_SECURITY_GROUP_DELETE, VCN_DETACH",
    "ListNetworkSecurityGroupVnics": "NETWORK_SECURITY_GROUP_LIST_MEMBERS",
    "ListNetworkSecurityGroupSecurityRules": "NETWORK_SECURITY_GROUP_LIST_SECURITY_RULES",
    "AddNetworkSecurityGroupSecurityRules": "NETWORK_SECURITY_GROUP_UPDATE_SECURITY_RULES, and for a rule about a "
    "network security group NETWORK_SECURITY_GROUP_INSPECT",
    "RemoveNetworkSecurityGroupSecurityRules": "NETWORK_SECURITY_GROUP_UPDATE_SECURITY_RULES",
    "ListDynamicGroups": "DYNAMIC_GROUP_INSPECT",
    "GetDynamicGroup": "DYNAMIC_GROUP_INSPECT",
    "CreateDynamicGroup": "DYNAMIC_GROUP_CREATE",
    "UpdateDynamicGroup": "DYNAMIC_GROUP_UPDATE",
    "DeleteDynamicGroup": "DYNAMIC_GROUP_DELETE",
    "ListPolicies": "POLICY_READ",
    "GetPolicy": "POLICY_READ",
    "CreatePolicy": "POLICY_CREATE",
    "UpdatePolicy": "POLICY_UPDATE",
    "DeletePolicy": "POLICY_DELETE",
    "ListDomains": "DOMAIN_INSPECT",
    "ListDynamicResourceGroups": "DYNAMIC_GROUP_INSPECT",
    "GetDynamicResourceGroup": "DYNAMIC_GROUP_INSPECT",
    "CreateDynamicResourceGroup": "DYNAMIC_GROUP_CREATE",
    "PatchDynamicResourceGroup": "DYNAMIC_GROUP_UPDATE",
    "DeleteDynamicResourceGroup": "DYNAMIC_GROUP_DELETE",
    "GetCompartment": "COMPARTMENT_INSPECT",
    "ListRegionSubscriptions": "TENANCY_INSPECT",
}

_UNTRUSTED = "CertificateNotTrusted"
_EXHAUSTED = {
    "LimitExceeded": "A limit is reached. Delete objects of this kind that nobody needs, and run again. For a service "
    "limit, you can also request an increase in the console, under Limits, Quotas and Usage; a free tenancy has to be "
    "upgraded first.",
    "QuotaExceeded": "A quota of the compartment is used up. Delete objects of this kind that nobody needs, or ask an "
    "administrator to raise the quota, and run again.",
}
_RETRYABLE_CONFLICTS = frozenset({"IncorrectState", "LockConflict"})
# OCI uses the code `Conflict` for both a busy instance and a duplicate name. This text identifies the busy case.
_BUSY = "try again later"


class OciError(ApiError):
    """A failed OCI API call."""

    def _hint(self) -> str:
        if self.kind == "absent" and (needed := PERMISSIONS.get(self.operation)):
            is_iam = needed.startswith(("DYNAMIC_GROUP_", "POLICY_", "DOMAIN_"))
            remedy = " If an administrator manages IAM, set cloudvip_oci_iam: false." if is_iam else ""
            return (
                "OCI gives the same answer if an object does not exist and if the caller may not use it. "
                f"Permissions that this call needs: {needed}. {advice(self.operation, needed)}{remedy}"
            )
        if self.kind == "changed":
            return "Something else changed the object at the same time; run again."
        if self.status == 401:
            return (
                "The key, the fingerprint or the token is not accepted, or the clock is more than 5 minutes off. The "
                "token of `oci session authenticate` ends after an hour: `oci session refresh` renews it."
            )
        if self.status == 429:
            return (
                "OCI limits the rate of a tenancy's calls, and the call was repeated until its timeout. Run again when "
                "other tools make fewer calls, or raise cloudvip_oci_timeout."
            )
        if self.code in _EXHAUSTED:
            return _EXHAUSTED[self.code]
        if self.code == _UNTRUSTED:
            return "The service's certificate cannot be verified: set `ca_bundle` to a file with its CA certificate."
        if self.code == "NotAllowed":
            return (
                "Dynamic groups and policies can only be written in the tenancy's home region: set `identity_endpoint` "
                "to that region's endpoint, or omit both it and `endpoint`."
            )
        return ""


def classify(oci: Any, operation: str, error: Exception) -> OciError | None:
    """Return the OciError for an SDK exception, or None if it is neither an API error nor a network error."""
    if isinstance(error, oci.exceptions.ServiceError):
        # Errors from an identity domain have no code, and carry their message in `detail`.
        status = int(error.status)
        code = str(error.code or "")
        message = str(error.message or error.args[0].get("detail", ""))
        return OciError(operation, _kind(status, code, message), status, code, message, error.request_id)
    if isinstance(error, (oci.exceptions.RequestException, oci.exceptions.ConnectTimeout)):
        if any(isinstance(e, ssl.SSLCertVerificationError) for e in _chain(error)):
            return OciError(operation, "refused", 0, _UNTRUSTED, str(error))
        return OciError(operation, "retryable", 0, type(error).__name__, str(error))
    return None


def _chain(error: BaseException | None) -> Iterator[BaseException]:
    while error is not None:
        yield error
        error = error.__cause__ or error.__context__


def _kind(status: int, code: str, message: str) -> CloudErrorKind:
    busy = status == 409 and (code in _RETRYABLE_CONFLICTS or _BUSY in message)
    if status == 429 or (status >= 500 and status != 501) or busy:
        return "retryable"
    if status == 404:
        return "absent"
    return "changed" if status == 412 else "refused"

# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud permissions that the Ansible controller needs, for each cloud.

The lab's controller has all of these and no others, and `make reference` writes them into the manual.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple


class Case(NamedTuple):
    """The cloud permissions that the Ansible controller needs for one use case.

    `when` describes that case in the manual.

    Every use case also needs the permissions of the case `always`.
    """

    when: str
    permissions: tuple[str, ...]


def _actions(service: str, names: str) -> tuple[str, ...]:
    return tuple(f"{service}:{name}" for name in names.split())


# OCI policy statements, without their beginning "allow group OPERATORS to". COMPARTMENT stands for the nodes'
# compartment, and NETWORK for another compartment that has one of their subnets.
OCI = {
    "always": Case("always", ("manage virtual-network-family in compartment id COMPARTMENT",)),
    "iam": Case(
        "unless `cloudvip_oci_iam` is false",
        ("manage dynamic-groups in tenancy", "manage policies in compartment id COMPARTMENT"),
    ),
    "pods": Case("the cluster has PODs", ("manage instances in compartment id COMPARTMENT",)),
    "other instances": Case(
        "you remove a node, another instance has a VIP's address, or an earlier cluster had the same name",
        ("read instances in compartment id COMPARTMENT",),
    ),
    "network compartment": Case(
        "a subnet is in another compartment, NETWORK",
        ("manage virtual-network-family in compartment id NETWORK", "manage policies in compartment id NETWORK"),
    ),
    "defined tags": Case("a VIP has `defined_tags`", ("use tag-namespaces in tenancy",)),
    "home region": Case("the region is not the tenancy's home region", ("inspect tenancies in tenancy",)),
    "domain": Case("the dynamic group is in another identity domain than `Default`", ("inspect domains in tenancy",)),
    "other policies": Case(
        "you set `oci_policy`, or want `doctor.yml` to name the nodes' missing permissions",
        ("inspect compartments in tenancy", "read policies in tenancy"),
    ),
    # The first three statements are Oracle's common policy "Let users launch compute instances". The last one permits
    # ListAvailabilityDomains.
    "terraform": Case(
        "Terraform",
        (
            "manage instance-family in compartment id COMPARTMENT",
            "use volume-family in compartment id COMPARTMENT",
            "read app-catalog-listing in tenancy",
            "inspect compartments in compartment id COMPARTMENT",
        ),
    ),
}

# The actions that the controller's AWS IAM policy must allow.
AWS = {
    "always": Case(
        "always",
        _actions(
            "ec2",
            "Describe* CreateTags DeleteTags AssignPrivateIpAddresses UnassignPrivateIpAddresses "
            "GetSubnetCidrReservations CreateSubnetCidrReservation DeleteSubnetCidrReservation",
        ),
    ),
    "security group": Case(
        "unless `cloudvip_aws_security` is false",
        _actions(
            "ec2",
            "CreateSecurityGroup DeleteSecurityGroup AuthorizeSecurityGroupIngress AuthorizeSecurityGroupEgress "
            "RevokeSecurityGroupIngress RevokeSecurityGroupEgress ModifyNetworkInterfaceAttribute",
        ),
    ),
    "iam": Case(
        "unless `cloudvip_aws_iam` is false",
        _actions("iam", "GetInstanceProfile GetRole GetRolePolicy PutRolePolicy DeleteRolePolicy"),
    ),
    "instance profile": Case(
        "the same, if a node has no instance profile",
        (
            *_actions(
                "iam",
                "CreateRole TagRole PassRole DeleteRole ListRolePolicies ListAttachedRolePolicies "
                "CreateInstanceProfile TagInstanceProfile DeleteInstanceProfile "
                "AddRoleToInstanceProfile RemoveRoleFromInstanceProfile",
            ),
            *_actions("ec2", "AssociateIamInstanceProfile DisassociateIamInstanceProfile"),
        ),
    ),
    "routes": Case(
        "a VIP is routed or has `routes`, or the drill of assumptions tries a route",
        _actions("ec2", "CreateRoute ReplaceRoute DeleteRoute ModifyNetworkInterfaceAttribute"),
    ),
    "public ip": Case(
        "a VIP has `public_ip`", _actions("ec2", "AllocateAddress AssociateAddress DisassociateAddress ReleaseAddress")
    ),
    "optional": Case(
        "optional, to see whether a policy fits into a role, who else uses a role, and whose key encrypts a disk",
        ("iam:ListRolePolicies", "iam:ListInstanceProfilesForRole", "kms:DescribeKey"),
    ),
}

# Access rules of an OpenStack application credential for Neutron, as method and path. A rule has to match the URL's
# whole path, and some clouds serve Neutron below a prefix such as /networking. A POST that creates an object uses a
# path without a final slash.
OPENSTACK = {
    "always": Case("always", ("GET /**", "POST /**/ports", "PUT /**/ports/**", "DELETE /**/ports/*")),
    "security group": Case(
        "the first run, a new engine, a change of `ports` and teardown, unless `cloudvip_openstack_security` is false",
        (
            "POST /**/security-groups",
            "PUT /**/security-groups/**",
            "DELETE /**/security-groups/*",
            "POST /**/security-group-rules",
            "DELETE /**/security-group-rules/*",
        ),
    ),
    "public ip": Case(
        "a change of a VIP with `public_ip`",
        ("POST /**/floatingips", "PUT /**/floatingips/**", "DELETE /**/floatingips/*"),
    ),
}


def everything(cases: Mapping[str, Case]) -> tuple[str, ...]:
    """Return the permissions of all use cases, without duplicates."""
    return tuple(dict.fromkeys(permission for case in cases.values() for permission in case.permissions))


def access_rule(permission: str) -> tuple[str, str, str]:
    """Return the service, the method and the path of a permission in OpenStack."""
    method, path = permission.split()
    return "network", method, path

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""List the permissions that a cluster's nodes need, write the statements that grant them, and find missing ones."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any, NamedTuple

VERBS = ("inspect", "read", "use", "manage")

# The permissions that each feature needs, by resource type. Reserved public IPs need none: they move with their private
# IP. Statements are restricted by permission and not by tag, because OCI does not evaluate the target's tags for
# PRIVATE_IP_UPDATE and VNIC_UNASSIGN.
_MOVER = ("VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN")
FEATURES: Mapping[str, Mapping[str, tuple[str, ...]]] = {
    "move": {"private-ips": ("PRIVATE_IP_READ", "PRIVATE_IP_UPDATE"), "vnics": _MOVER},
    # Looking up an IPv6 address in its subnet needs SUBNET_READ; the same call for IPv4 does not.
    "ipv6": {"vnics": _MOVER, "ipv6s": ("IPV6_READ", "IPV6_UPDATE"), "subnets": ("SUBNET_READ",)},
    "notify": {"ons-topics": ("ONS_TOPIC_PUBLISH",)},
    "fence": {"instances": ("INSTANCE_READ", "INSTANCE_POWER_ACTIONS")},
}

# For each resource type, the permissions that each of VERBS adds to the previous verb, from Oracle's policy references
# for the core services and Notifications. The core services table omits VNIC_ASSIGN and VNIC_UNASSIGN, but the text
# there says that a move needs `use vnics`.
_RESOURCES: Mapping[str, tuple[str, str, str, str]] = {
    "private-ips": (
        "PRIVATE_IP_READ",
        "",
        "PRIVATE_IP_UPDATE PRIVATE_IP_ASSIGN PRIVATE_IP_UNASSIGN PRIVATE_IP_CREATE PRIVATE_IP_DELETE",
        "",
    ),
    "vnics": ("VNIC_READ", "", "VNIC_ASSIGN VNIC_UNASSIGN VNIC_UPDATE", ""),
    "ipv6s": ("", "IPV6_READ", "", "IPV6_UPDATE IPV6_CREATE IPV6_DELETE"),
    "subnets": ("SUBNET_READ", "", "SUBNET_ATTACH SUBNET_DETACH", ""),
    "vnic-attachments": ("VNIC_ATTACHMENT_READ", "", "", ""),
    "ons-topics": (
        "ONS_TOPIC_INSPECT",
        "ONS_TOPIC_READ",
        "ONS_TOPIC_PUBLISH ONS_TOPIC_SUBSCRIBE",
        "ONS_TOPIC_CREATE ONS_TOPIC_MOVE ONS_TOPIC_UPDATE ONS_TOPIC_DELETE",
    ),
    "instances": (
        "INSTANCE_INSPECT",
        "INSTANCE_READ",
        "INSTANCE_UPDATE INSTANCE_CREATE_IMAGE INSTANCE_POWER_ACTIONS INSTANCE_ATTACH_VOLUME INSTANCE_DETACH_VOLUME",
        "INSTANCE_CREATE INSTANCE_DELETE INSTANCE_ATTACH_SECONDARY_VNIC INSTANCE_DETACH_SECONDARY_VNIC INSTANCE_MOVE",
    ),
}
# The only permission that the fencing tag restricts. Reading an instance is allowed whatever its tags are.
_LIMITED = "INSTANCE_POWER_ACTIONS"
_FAMILIES: Mapping[str, Collection[str]] = {
    "virtual-network-family": ("private-ips", "vnics", "ipv6s", "subnets", "vnic-attachments"),
    "ons-family": ("ons-topics",),
    "instance-family": ("instances",),
    "all-resources": tuple(_RESOURCES),
}
# The permissions that an aggregate resource type grants beyond those of its member types.
_FAMILY_EXTRAS = {"instance-family": ("VNIC_READ VNIC_ATTACHMENT_READ", "", "", "")}

PERMISSIONS = frozenset(" ".join(text for row in _RESOURCES.values() for text in row).split())
"""The permissions that `missing_permissions` can look for."""


def features_of(model: Mapping[str, Any]) -> list[str]:
    """Return the names of the FEATURES for which the cluster's nodes need permissions."""
    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model["absent"]]
    is_ipv6 = {":" in vip["address"] for vip in vips}
    wanted = {
        # Also wanted if the cluster has no VIP, because a policy needs at least one statement.
        "move": is_ipv6 != {True},
        "ipv6": True in is_ipv6,
        "notify": "topic" in model.get("notify", ()),
        "fence": model.get("fencing") == "oci",
    }
    return [name for name, is_needed in wanted.items() if is_needed]


def needed_for(features: Iterable[str]) -> list[str]:
    """Return the permissions that the features need, without duplicates."""
    return list(dict.fromkeys(p for f in features for needed in FEATURES[f].values() for p in needed))


def statements(
    dynamic_group_id: str, compartment_id: str, features: Collection[str], whole_verbs: bool = False, tag: str = ""
) -> list[str]:
    """Return least-privilege policy statements that grant the dynamic group the permissions of `features`.

    Each resource type gets a statement with the weakest sufficient verb and a condition on `request.permission`.
    Without the condition, the verb would also allow creating and deleting.

    :param features: keys of FEATURES
    :param whole_verbs: whether to omit the conditions. Instances keep theirs, as a node must not modify instances
    :param tag: a defined tag, as NAMESPACE.KEY=VALUE. If set, the nodes may only stop instances that have it
    """
    # The root compartment has the tenancy's OCID, but the policy language calls it `tenancy`.
    scope = "tenancy" if compartment_id.startswith("ocid1.tenancy.") else f"compartment id {compartment_id}"
    texts = []
    for resource in _RESOURCES:
        needed = _needed(resource, features)
        limited = [p for p in needed if tag and p == _LIMITED]
        for permissions in filter(None, ([p for p in needed if p not in limited], limited)):
            verb = next(v for v in VERBS if permissions_of(v, resource) >= set(permissions))
            tests = [f"request.permission='{p}'" for p in permissions]
            if permissions is limited:
                key, _equals, value = tag.partition("=")
                tests.append(f"target.resource.tag.{key}='{value}'")
            condition = f" where {'all' if permissions is limited else 'any'} {{{', '.join(tests)}}}"
            if whole_verbs and resource != "instances":
                condition = ""
            texts.append(f"allow dynamic-group id {dynamic_group_id} to {verb} {resource} in {scope}{condition}")
    return texts


_OWN = re.compile(
    rf"""\s*allow\s+dynamic-group\s+id\s+\S+\s+to\s+(?:{"|".join(VERBS)})\s+(?:{"|".join(_RESOURCES)})\s+in\s+
    (?:tenancy|compartment\s+id\s+\S+)(?:\s+where\s+(?:any|all)\s*\{{\s*request\.permission[^{{}}]*\}})?\s*""",
    re.IGNORECASE | re.VERBOSE,
)


def is_statement(text: str) -> bool:
    """Return whether `text` has the form of a policy statement that `statements` generates."""
    return _OWN.fullmatch(text) is not None


def _needed(resource: str, features: Collection[str]) -> list[str]:
    """Return the permissions that `features` need on one resource type, without duplicates."""
    return list(dict.fromkeys(p for name, f in FEATURES.items() if name in features for p in f.get(resource, ())))


def permissions_of(verb: str, resource: str) -> frozenset[str]:
    """Return the known permissions that a policy verb grants on a resource type or an aggregate type."""
    rows = [_RESOURCES[r] for r in _FAMILIES.get(resource, (resource,)) if r in _RESOURCES]
    if resource in _FAMILY_EXTRAS:
        rows.append(_FAMILY_EXTRAS[resource])
    granted = VERBS.index(verb) + 1 if verb in VERBS else 0
    return frozenset(" ".join(text for row in rows for text in row[:granted]).split())


_QUOTED = r"""(?:'[^']*'|"[^"]*"|[^\s'",{}/]+)"""
_STATEMENT = re.compile(
    rf"""\s*allow\s+dynamic-group\s+(?P<subjects>.+?)\s+to\s+
    (?:\{{(?P<permissions>[^}}]*)\}}|(?P<verb>\w+)\s+(?P<resource>[\w-]+))\s+in\s+
    (?:(?P<tenancy>tenancy)|compartment\s+(?:id\s+)?(?P<scope>{_QUOTED}))
    (?:\s+where\s+(?P<condition>.+?))?\s*""",
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)
_SUBJECT = re.compile(rf"(?:id\s+)?(?P<name>{_QUOTED}(?:/{_QUOTED})?)", re.IGNORECASE)
_CONDITION = re.compile(r"(any|all)\s*\{([^{}]*)\}|([^{}]*)", re.IGNORECASE)
_TEST = re.compile(r"""\s*request\.permission\s*(!?=)\s*(?:'(\w+)'|"(\w+)")\s*""", re.IGNORECASE)

_TAG = re.compile(r"""\s*target\.resource\.tag\.[\w-]+\.[\w-]+\s*=\s*(?:'[^']*'|"[^"]*")\s*""", re.IGNORECASE)


class _Grant(NamedTuple):
    """A parsed policy statement: the groups, the compartment, the permissions granted, and the `where` condition."""

    subjects: frozenset[str]
    scope: str
    permissions: frozenset[str]
    condition: str | None


def missing_permissions(
    statements: Iterable[str],
    dynamic_group_id: str,
    names: Mapping[str, Collection[str]],
    compartment_id: str,
    needed: Iterable[str],
) -> list[str]:
    """Return the permissions that no statement grants the group in a compartment.

    A statement is ignored if it names a compartment by path, or has a condition on anything but the permission. The
    exception is a tag condition on INSTANCE_POWER_ACTIONS: the nodes check later which instances have the tag.

    :param names: the names that statements may use in place of an OCID, by OCID: for the dynamic group (`web`,
        `Domain/web`), and for the compartment and its ancestors
    """
    groups = {dynamic_group_id.lower(), *(n.lower() for n in names.get(dynamic_group_id, ()))}
    scopes = {"tenancy", compartment_id.lower()}
    scopes |= {text.lower() for key, aliases in names.items() if key != dynamic_group_id for text in (key, *aliases)}
    grants = [g for g in map(_parsed, statements) if g is not None and g.subjects & groups and g.scope in scopes]
    return [p for p in needed if not any(p in g.permissions and _holds(g.condition, p) for g in grants)]


def _parsed(statement: str) -> _Grant | None:
    match = _STATEMENT.fullmatch(statement)
    if match is None:
        return None
    found = match.groupdict(default="")
    granted = (
        frozenset(found["permissions"].upper().replace(",", " ").split())
        if found["permissions"]
        else permissions_of(found["verb"].lower(), found["resource"].lower())
    )
    subjects = frozenset(re.sub("['\"]", "", s["name"]).lower() for s in _SUBJECT.finditer(found["subjects"]))
    scope = "tenancy" if found["tenancy"] else found["scope"].strip("'\"").lower()
    return _Grant(subjects, scope, granted, match["condition"])


def _holds(condition: str | None, permission: str) -> bool:
    if condition is None:
        return True
    match = _CONDITION.fullmatch(condition)
    if match is None:
        return False
    tests = [_is_true(text, permission) for text in (match[2] or match[3]).split(",")]
    return all(tests) if (match[1] or "").lower() == "all" else any(tests)


def _is_true(test: str, permission: str) -> bool:
    if permission == _LIMITED and _TAG.fullmatch(test):
        return True
    match = _TEST.fullmatch(test)
    return match is not None and ((match[2] or match[3]).upper() == permission) is (match[1] == "=")

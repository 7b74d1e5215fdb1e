# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the OCI Identity API calls on dynamic groups, policies and compartments."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeVar

from .._fields import required
from .._retry import RetryPolicy
from .caller import Caller
from .dynamic_group import DynamicGroup, is_default
from .errors import ModuleError, OciError
from .iam_object import Fields, Store, description_of
from .item import Item
from .policy import IamPolicy
from .scim import ScimDynamicGroups

T = TypeVar("T", DynamicGroup, IamPolicy)

_ACTIVE = "ACTIVE"

# Matches IAM's error for a policy that names a new dynamic group: policy validation sees the group only after a delay.
_UNKNOWN_GROUP = re.compile(r"dynamic.?(resource.?)?group.*(does not exist|not found)", re.IGNORECASE | re.DOTALL)


@dataclass(frozen=True)
class Compartment:
    id: str
    name: str


@dataclass(frozen=True)
class Clients:
    """Factories for additional SDK clients.

    :param in_region: returns the IdentityClient of a region; None if the user has set the endpoint
    :param of_domain: returns the IdentityDomainsClient for an identity domain's URL
    """

    in_region: Callable[[str], Any] | None
    of_domain: Callable[[str], Any]


class _Service(Caller):
    """Calls the Identity API in the configured region, and switches to the home region when a write is refused.

    Only the tenancy's home region accepts writes. Looking it up needs an extra permission, so the lookup is deferred
    until the first write. All later calls go to the home region too, because changes appear there first.

    :param client: the SDK's IdentityClient
    """

    def __init__(self, oci: Any, client: Any, retry: RetryPolicy, tenancy_id: str, clients: Clients) -> None:
        super().__init__(oci, client, retry)
        self._tenancy_id = tenancy_id
        self._clients = clients

    def _call(self, operation: str, method: str, *args: Any, **kwargs: Any) -> Any:
        try:
            return super()._call(operation, method, *args, **kwargs)
        except OciError as error:
            if error.code != "NotAllowed" or self._clients.in_region is None:
                raise
        operation_of_regions = "ListRegionSubscriptions"
        regions = super()._call(operation_of_regions, "list_region_subscriptions", self._tenancy_id).data
        homes = (region.region_name for region in regions or () if region.is_home_region)
        home = required(next(homes, None), operation_of_regions, "regionName with isHomeRegion")
        self._client = self._clients.in_region(home)
        return super()._call(operation, method, *args, **kwargs)

    def _active(self, created: T, subject: str, read: Callable[[str], T]) -> T:
        if created.lifecycle_state == _ACTIVE:
            return created

        def look() -> T:
            try:
                return read(created.id)
            except OciError as error:
                # IAM may return 404 for some minutes after it has created an object.
                if error.kind != "absent":
                    raise
                return created

        return self._retry.poll(
            f"{subject} to become {_ACTIVE}", look, lambda current: current.lifecycle_state == _ACTIVE
        )


class _Store(_Service):
    def __init__(self, compartment_id: str, *service: Any) -> None:
        super().__init__(*service)
        self._compartment_id = compartment_id


class _DynamicGroups(_Store):
    """The `Store` for the dynamic groups of the default identity domain, which are in the root compartment."""

    def all(self) -> list[DynamicGroup]:
        return [_dynamic_group(item) for item in self._listed()]

    def names(self) -> dict[str, str]:
        return {item.require("id"): item.require("name") for item in self._listed()}

    def find(self, name: str) -> DynamicGroup | None:
        return next((_dynamic_group(item) for item in self._listed(name=name) if item.require("name") == name), None)

    def _listed(self, **where: str) -> list[Item]:
        # In a tenancy with identity domains, the listing omits matching rules, so reading a rule costs a Get call.
        found = self._list("ListDynamicGroups", "list_dynamic_groups", self._compartment_id, **where)
        return [self._completed(item, "GetDynamicGroup", "get_dynamic_group") for item in found]

    def latest(self, found: DynamicGroup) -> DynamicGroup:
        return self._read(found.id)

    def create(self, name: str, fields: Fields) -> DynamicGroup:
        details = self._oci.identity.models.CreateDynamicGroupDetails(
            compartment_id=self._compartment_id, name=name, **fields
        )
        created = self._create("CreateDynamicGroup", "create_dynamic_group", details)
        return self._active(_dynamic_group(created), f"dynamic group {name}", self._read)

    def update(self, current: DynamicGroup, changes: Fields) -> DynamicGroup:
        details = self._oci.identity.models.UpdateDynamicGroupDetails(**changes)
        changed = self._item("UpdateDynamicGroup", "update_dynamic_group", current.id, details, if_match=current.etag)
        return _dynamic_group(changed)

    def delete(self, current: DynamicGroup) -> None:
        self._delete("DeleteDynamicGroup", "delete_dynamic_group", current.id, self._read, if_match=current.etag)

    def _read(self, group_id: str) -> DynamicGroup:
        return _dynamic_group(self._item("GetDynamicGroup", "get_dynamic_group", group_id))


class _Policies(_Store):
    """The `Store` for the policies of one compartment."""

    def all(self) -> list[IamPolicy]:
        return [_policy(item) for item in self._listed()]

    def names(self) -> dict[str, str]:
        return {item.require("id"): item.require("name") for item in self._listed()}

    def find(self, name: str) -> IamPolicy | None:
        return next((_policy(item) for item in self._listed(name=name) if item.require("name") == name), None)

    def _listed(self, **where: str) -> list[Item]:
        found = self._list("ListPolicies", "list_policies", self._compartment_id, **where)
        return [self._completed(item, "GetPolicy", "get_policy") for item in found]

    def latest(self, found: IamPolicy) -> IamPolicy:
        return self._read(found.id)

    def create(self, name: str, fields: Fields) -> IamPolicy:
        details = self._oci.identity.models.CreatePolicyDetails(
            compartment_id=self._compartment_id, name=name, **fields
        )
        created = self._create("CreatePolicy", "create_policy", details, should_retry=_is_retryable_policy_error)
        return self._active(_policy(created), f"policy {name}", self._read)

    def update(self, current: IamPolicy, changes: Fields) -> IamPolicy:
        details = self._oci.identity.models.UpdatePolicyDetails(**changes)
        changed = self._item(
            "UpdatePolicy",
            "update_policy",
            current.id,
            details,
            if_match=current.etag,
            should_retry=_is_retryable_policy_error,
        )
        return _policy(changed)

    def delete(self, current: IamPolicy) -> None:
        self._delete("DeletePolicy", "delete_policy", current.id, self._read, if_match=current.etag)

    def _read(self, policy_id: str) -> IamPolicy:
        return _policy(self._item("GetPolicy", "get_policy", policy_id))


class IdentityApi(_Service):
    """Client for the tenancy's IAM. Every method raises ApiError."""

    @property
    def _service(self) -> tuple[Any, ...]:
        return self._oci, self._client, self._retry, self._tenancy_id, self._clients

    def policies(self, compartment_id: str) -> Store[IamPolicy]:
        """Return the store for a compartment's policies. Their writable fields are description and statements."""
        return _Policies(compartment_id, *self._service)

    def dynamic_groups(self, compartment_id: str, domain: str | None) -> Store[DynamicGroup]:
        """Return the store for the dynamic groups of an identity domain; `domain` None means the default domain.

        The groups' writable fields are description and matching_rule.

        :param compartment_id: the compartment of the domain
        :raises ModuleError: if there is no such domain
        """
        if domain is None or is_default(domain):
            return _DynamicGroups(compartment_id, *self._service)
        domains = {d.require("display_name"): d for d in self._list("ListDomains", "list_domains", compartment_id)}
        name = next((n for n in domains if n.lower() == domain.lower()), None)
        if name is None:
            available = ", ".join(sorted(domains)) or "none"
            raise ModuleError(
                f"domain = {domain!r}: expected an identity domain of {compartment_id}, which has {available}"
            )
        return ScimDynamicGroups(self._oci, self._clients.of_domain(domains[name].require("url")), self._retry, name)

    def ancestors(self, compartment_id: str) -> list[Compartment]:
        """Return a compartment and its ancestors, with the root compartment last."""
        found: list[Compartment] = []
        while not found or found[-1].id != self._tenancy_id:
            item = self._item("GetCompartment", "get_compartment", compartment_id)
            found.append(Compartment(compartment_id, item.require("name")))
            if compartment_id != self._tenancy_id:
                compartment_id = item.require("compartment_id")
        return found


def _is_retryable_policy_error(error: OciError) -> bool:
    unknown_group = error.status in (400, 404) and _UNKNOWN_GROUP.search(error.message) is not None
    return error.kind == "retryable" or error.code == "RelatedResourceNotAuthorizedOrNotFound" or unknown_group


def _dynamic_group(item: Item) -> DynamicGroup:
    return DynamicGroup(
        id=item.require("id"),
        name=item.require("name"),
        description=description_of(item, item.require("name")),
        matching_rule=item.get_or_unknown("matching_rule"),
        lifecycle_state=item.get_or_unknown("lifecycle_state"),
        etag=item.etag,
    )


def _policy(item: Item) -> IamPolicy:
    return IamPolicy(
        id=item.require("id"),
        compartment_id=item.get_or_unknown("compartment_id"),
        name=item.require("name"),
        description=description_of(item, item.require("name")),
        statements=tuple(item.require("statements")),
        lifecycle_state=item.get_or_unknown("lifecycle_state"),
        etag=item.etag,
    )

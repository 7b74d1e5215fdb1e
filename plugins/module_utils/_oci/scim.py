# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the SCIM API, which manages the dynamic groups of identity domains other than the default one."""

from __future__ import annotations

import json
from typing import Any

from .._retry import RetryPolicy
from .caller import Caller
from .dynamic_group import DynamicGroup
from .iam_object import Fields, description_of
from .item import Item

_SCHEMA = "urn:ietf:params:scim:schemas:oracle:idcs:DynamicResourceGroup"
_PATCH_SCHEMA = "urn:ietf:params:scim:api:messages:2.0:PatchOp"
_NAMES = {"description": "description", "matching_rule": "matchingRule"}
# The SCIM API returns matchingRule only if the request lists it among the attributes.
_ATTRIBUTES = "ocid,displayName,description,matchingRule,meta"


class ScimDynamicGroups(Caller):
    """The `Store` for the dynamic groups of a non-default identity domain.

    :param client: the SDK's IdentityDomainsClient for the domain
    :param domain: the domain's name
    """

    def __init__(self, oci: Any, client: Any, retry: RetryPolicy, domain: str) -> None:
        super().__init__(oci, client, retry)
        self._domain = domain

    def all(self) -> list[DynamicGroup]:
        return [self._group(item) for item in self._search()]

    def names(self) -> dict[str, str]:
        return {item.require("ocid"): item.require("display_name") for item in self._search()}

    def find(self, name: str) -> DynamicGroup | None:
        found = self._search(filter=f"displayName eq {json.dumps(name)}")
        return next((self._group(item) for item in found if item.require("display_name") == name), None)

    def latest(self, found: DynamicGroup) -> DynamicGroup:
        """Return `found` without another call, because a SCIM listing already includes the ETag."""
        return found

    def create(self, name: str, fields: Fields) -> DynamicGroup:
        details = self._oci.identity_domains.models.DynamicResourceGroup(schemas=[_SCHEMA], display_name=name, **fields)
        created = self._create(
            "CreateDynamicResourceGroup",
            "create_dynamic_resource_group",
            dynamic_resource_group=details,
            attributes=_ATTRIBUTES,
        )
        return self._group(created)

    def update(self, current: DynamicGroup, changes: Fields) -> DynamicGroup:
        models = self._oci.identity_domains.models
        operations = [models.Operations(op="REPLACE", path=_NAMES[k], value=v) for k, v in changes.items()]
        changed = self._item(
            "PatchDynamicResourceGroup",
            "patch_dynamic_resource_group",
            current.key,
            patch_op=models.PatchOp(schemas=[_PATCH_SCHEMA], operations=operations),
            if_match=current.etag,
            attributes=_ATTRIBUTES,
        )
        return self._group(changed)

    def delete(self, current: DynamicGroup) -> None:
        self._delete(
            "DeleteDynamicResourceGroup",
            "delete_dynamic_resource_group",
            str(current.key),
            lambda key: self._call("GetDynamicResourceGroup", "get_dynamic_resource_group", key),
            if_match=current.etag,
        )

    def _search(self, **criteria: Any) -> list[Item]:
        groups: list[Item] = []
        while True:
            page = self._item(
                "ListDynamicResourceGroups",
                "list_dynamic_resource_groups",
                attributes=_ATTRIBUTES,
                start_index=len(groups) + 1,
                **criteria,
            )
            total = page.require("total_results")
            # SCIM may omit `resources` from an empty result.
            found = page.parts("resources") if total > len(groups) else []
            groups += found
            if not found or len(groups) >= total:
                return groups

    def _group(self, item: Item) -> DynamicGroup:
        meta = item.part("meta")
        return DynamicGroup(
            id=item.require("ocid"),
            name=item.require("display_name"),
            description=description_of(item, item.require("display_name")),
            matching_rule=item.get_or_unknown("matching_rule"),
            lifecycle_state="ACTIVE",
            etag=meta.get("version") if meta else None,
            domain=self._domain,
            key=item.require("id"),
        )

# SPDX-License-Identifier: GPL-3.0-or-later
"""Emulated OCI IAM: dynamic groups and policies, the operations that change them, and permission checks.

A change can be read back at once. With an injected lag, it affects permission checks only later.
"""

from __future__ import annotations

import math
import secrets
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from lab import permissions
from lab.cloud import policy
from lab.cloud.errors import ApiError, invalid, missing, not_found
from lab.cloud.names import (
    COMPARTMENT_ID,
    COMPARTMENTS,
    DEFAULT_DOMAIN,
    FURTHER_COMPARTMENT_ID,
    SPARE_COMPARTMENT_ID,
    TENANCY_ID,
    TENANCY_NAME,
    USER_ID,
)
from lab.cloud.records import Tags, added, changed, find, new_etag, now, without
from lab.topology import REGION, ocid

MAX_LAG = 3600.0
"""The longest lag in seconds that can be injected. Earlier IAM states are kept for this long."""
_OPERATORS = policy.Group(ocid("group", "operators"), "operators")


@dataclass(frozen=True)
class DynamicGroup:
    """A dynamic group. `id` is its OCID, and `scim_id` its ID in the identity domain's SCIM API."""

    id: str
    name: str
    description: str
    matching_rule: str
    time_created: str
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    domain: str = DEFAULT_DOMAIN
    scim_id: str = field(default_factory=lambda: secrets.token_hex(16))
    etag: str = field(default_factory=new_etag)

    @property
    def subject(self) -> policy.Group:
        return policy.Group(self.id, self.name, self.domain)


@dataclass(frozen=True)
class Policy:
    id: str
    compartment_id: str
    name: str
    description: str
    statements: tuple[str, ...]
    version_date: str | None
    time_created: str
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True)
class _State:
    dynamic_groups: Mapping[str, DynamicGroup] = field(default_factory=dict)
    policies: Mapping[str, Policy] = field(default_factory=dict)


class Iam:
    """The tenancy's dynamic groups and policies.

    `lag` returns the seconds, measured by `clock`, until a change takes effect. `home_region` is the only region that
    accepts changes. `granted` has the Ansible controller's policy statements in the format of lab.permissions; they do
    not appear in any listing of policies. These four attributes may be changed at run time.
    """

    def __init__(self) -> None:
        self.clock: Callable[[], float] = time.monotonic
        self.lag: Callable[[], float] = lambda: 0.0
        self.lists_rules: Callable[[], bool] = lambda: False
        self.home_region = REGION
        self.granted = permissions.everything(permissions.OCI)
        self._state = _State()
        self._history = [(-math.inf, self._state)]

    @property
    def dynamic_groups(self) -> Mapping[str, DynamicGroup]:
        """The dynamic groups of all identity domains, by OCID."""
        return self._state.dynamic_groups

    @property
    def policies(self) -> Mapping[str, Policy]:
        return self._state.policies

    def _set(self, **changes: Any) -> None:
        self._state = replace(self._state, **changes)
        moment = self.clock()
        oldest = [entry for entry in self._history if entry[0] <= moment - MAX_LAG][-1:]
        recent = [entry for entry in self._history if entry[0] > moment - MAX_LAG]
        self._history = [*oldest, *recent, (moment, self._state)]

    @property
    def _in_force(self) -> _State:
        known_at = self.clock() - self.lag()
        return next(state for since, state in reversed(self._history) if since <= known_at)

    def reset(self) -> None:
        """Delete all dynamic groups and policies at once, and give the Ansible controller its default permissions."""
        self.load((permissions.everything(permissions.OCI), _State()))

    def export(self) -> tuple[tuple[str, ...], _State]:
        return self.granted, self._state

    def load(self, exported: tuple[tuple[str, ...], _State]) -> None:
        """Restore the permissions, dynamic groups and policies from a snapshot. They take effect at once."""
        self.granted, self._state = exported
        self._history = [(-math.inf, self._state)]

    # ---- permissions ----

    def groups_of(self, instance_id: str) -> frozenset[policy.Group]:
        """Return the dynamic groups that match an instance, ignoring changes that an injected IAM lag still delays."""
        variables = {
            "instance.id": instance_id,
            "instance.compartment.id": COMPARTMENT_ID,
            "resource.id": instance_id,
            "resource.type": "instance",
            "resource.compartment.id": COMPARTMENT_ID,
        }
        return frozenset(
            g.subject
            for g in self._in_force.dynamic_groups.values()
            if policy.parse_rule(g.matching_rule).holds(variables)
        )

    def permitted(self, caller_id: str, permission: str, compartment_id: str, variables: Mapping[str, str]) -> bool:
        """Whether the policies let an instance or the controller use the permission in that compartment."""
        above = [(TENANCY_ID, TENANCY_NAME), *(c for c in COMPARTMENTS.items() if c[0] == compartment_id)]
        if caller_id == USER_ID:
            request = policy.Request(permission, frozenset({_OPERATORS}), tuple(above), variables)
            own = SPARE_COMPARTMENT_ID if compartment_id == SPARE_COMPARTMENT_ID else COMPARTMENT_ID
            return policy.permitted([operators_statement(text, own) for text in self.granted], request)
        request = policy.Request(permission, self.groups_of(caller_id), tuple(above), variables)
        return any(
            policy.permitted([policy.parse_statement(s) for s in p.statements], request)
            for p in self._in_force.policies.values()
        )

    # ---- changes ----

    def create_dynamic_group(
        self,
        name: str,
        rule: str,
        description: str,
        freeform_tags: Tags | None = None,
        defined_tags: Tags | None = None,
        domain: str = DEFAULT_DOMAIN,
    ) -> DynamicGroup:
        """Create a dynamic group. Raises ApiError: 400 for an invalid rule, 409 if the name is taken in the domain."""
        _check_rule(rule)
        if any(g.name.lower() == name.lower() and g.domain == domain for g in self.dynamic_groups.values()):
            message = f"DynamicResourceGroup with the same displayName {name} already exists."
            raise ApiError(409, "IdcsConversionError", message)
        key = ocid("dynamicgroup", f"{name}/{secrets.token_hex(8)}")
        group = DynamicGroup(key, name, description, rule, now(), freeform_tags or {}, defined_tags or {}, domain)
        self._set(dynamic_groups=added(self.dynamic_groups, group))
        return group

    def update_dynamic_group(
        self, group_id: str, changes: Mapping[str, Any], if_match: str | None = None
    ) -> DynamicGroup:
        """Update the DynamicGroup fields in `changes`. A group cannot be renamed."""
        group = find(self.dynamic_groups, group_id, if_match)
        if "matching_rule" in changes:
            _check_rule(changes["matching_rule"])
        group = changed(group, **changes)
        self._set(dynamic_groups=added(self.dynamic_groups, group))
        return group

    def delete_dynamic_group(self, group_id: str, if_match: str | None = None) -> None:
        """Delete a group, but not the policies that name it. Raises ApiError: 404 if missing, 412 for a wrong ETag."""
        group = find(self.dynamic_groups, group_id, if_match)
        self._set(dynamic_groups=without(self.dynamic_groups, group.id))

    def create_policy(
        self,
        compartment_id: str,
        name: str,
        description: str,
        statements: Iterable[str],
        version_date: str | None = None,
        freeform_tags: Tags | None = None,
        defined_tags: Tags | None = None,
    ) -> Policy:
        """Create a policy.

        Raises ApiError: 404 for an unknown compartment, 400 for an invalid statement, 409 if the name is taken.
        """
        if compartment_id not in (TENANCY_ID, *COMPARTMENTS):
            raise not_found()
        texts = tuple(statements)
        self._check_statements(compartment_id, texts)
        if any(p.name.lower() == name.lower() for p in self.policies.values()):
            raise ApiError(409, "PolicyAlreadyExists", f"Policy '{name}' already exists.")
        key = ocid("policy", f"{name}/{secrets.token_hex(8)}")
        record = Policy(
            key,
            compartment_id,
            name,
            description,
            texts,
            version_date,
            now(),
            freeform_tags or {},
            defined_tags or {},
        )
        self._set(policies=added(self.policies, record))
        return record

    def update_policy(self, policy_id: str, changes: Mapping[str, Any], if_match: str | None = None) -> Policy:
        """Update the Policy fields in `changes`."""
        record = find(self.policies, policy_id, if_match)
        if "statements" in changes:
            self._check_statements(record.compartment_id, changes["statements"])
        record = changed(record, **changes)
        self._set(policies=added(self.policies, record))
        return record

    def delete_policy(self, policy_id: str, if_match: str | None = None) -> None:
        """Delete a policy. Raises ApiError: 404 if it is missing, 412 for a wrong ETag."""
        record = find(self.policies, policy_id, if_match)
        self._set(policies=without(self.policies, record.id))

    def _check_statements(self, compartment_id: str, texts: tuple[str, ...]) -> None:
        if not texts:
            raise missing("A policy needs at least one statement.")
        for text in texts:
            try:
                statement = policy.parse_statement(text)
            except policy.PolicyError as error:
                raise invalid(f"Invalid policy statement {text!r}: {error}.") from error
            # With an injected IAM lag, a new dynamic group is unknown at first, so a policy that names it is rejected
            # until the lag has passed.
            if not any(policy.concerns(statement, g.subject) for g in self._in_force.dynamic_groups.values()):
                raise invalid(
                    f"The dynamic group {statement.subject} specified in the policy statement does not exist under "
                    "current compartment hierarchy."
                )
            everything = {TENANCY_ID: TENANCY_NAME, **COMPARTMENTS}
            reach = everything if compartment_id == TENANCY_ID else {compartment_id: everything[compartment_id]}
            names = {"id": {*reach}, "name": {name.lower() for name in reach.values()}, "tenancy": {TENANCY_ID}}
            if reach is not everything and statement.scope_by == "tenancy":
                raise invalid("A statement on the tenancy must be in a policy of the root compartment.")
            scope = TENANCY_ID if statement.scope is None else statement.scope.lower()
            if scope not in names[statement.scope_by]:
                raise invalid(
                    f"Compartment {{{statement.scope}}} does not exist or is not part of the policy compartment subtree"
                )


def operators_statement(text: str, compartment_id: str) -> policy.Statement:
    """Parse a policy statement of lab.permissions, replacing COMPARTMENT and NETWORK with compartment OCIDs."""
    compartments = {"COMPARTMENT": compartment_id, "NETWORK": FURTHER_COMPARTMENT_ID}
    grant = " ".join(compartments.get(word, word) for word in text.split())
    return policy.parse_statement(f"allow group {_OPERATORS.name} to {grant}", "group")


def _check_rule(rule: str) -> None:
    try:
        policy.parse_rule(rule)
    except policy.PolicyError as error:
        raise invalid(f"Invalid matching rule {rule!r}: {error}.") from error

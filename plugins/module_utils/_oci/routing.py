# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the OCI API calls on route tables."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .caller import Caller, none_if_not_found
from .item import Item, require_known
from .route_rule import CIDR_BLOCK, RouteRule, RouteRuleRequest, RouteTable, described, merge


class RouteTableApi(Caller):
    """Client for route tables. Every method raises ApiError.

    :param client: the SDK's VirtualNetworkClient
    """

    def route_table(self, route_table_id: str) -> RouteTable:
        table = self._item("GetRouteTable", "get_route_table", route_table_id)
        rules = rules_of(table)
        # An update replaces all rules and would erase a description that this response omitted. So fill in missing
        # descriptions from the listing.
        if any(rule.description is None for rule in rules):
            rules = described(rules, none_if_not_found(lambda: self._listed_rules(route_table_id, table)) or ())
        return RouteTable(route_table_id, rules, table.etag, table.get("display_name") or "")

    def _listed_rules(self, route_table_id: str, table: Item) -> list[RouteRule]:
        compartment_id = table.require("compartment_id")
        vcn_id = table.require("vcn_id")
        listed = self._list("ListRouteTables", "list_route_tables", compartment_id, vcn_id=vcn_id)
        return [rule for each in listed if each.require("id") == route_table_id for rule in rules_of(each)]

    def set_rules(self, table: RouteTable, rules: Iterable[RouteRule]) -> None:
        """Replace all rules of a route table. Fails if somebody else has changed the table since it was read."""
        models = self._oci.core.models
        written = [
            models.RouteRule(**{key: require_known(value) for key, value in vars(rule).items()}) for rule in rules
        ]
        details = models.UpdateRouteTableDetails(route_rules=written)
        self._call("UpdateRouteTable", "update_route_table", table.id, details, if_match=table.etag)

    def write(self, route_table_id: str, requests: Sequence[RouteRuleRequest]) -> None:
        """Apply `requests` to a route table by read-modify-write, and retry after a concurrent change."""

        def once() -> None:
            table = self.route_table(route_table_id)
            if (rules := merge(requests, table.rules)) != table.rules:
                self.set_rules(table, rules)

        # Also retry "invalid route target": OCI may not yet see that the VNIC's source/destination check is off.
        self._retry.call(once, lambda error: error.kind == "changed" or "invalid route target" in error.message)


def rules_of(table: Item) -> tuple[RouteRule, ...]:
    """Return the rules of a route table. Raises ResponseFieldError."""
    return tuple(
        RouteRule(
            # An old rule, from before there were types of destinations, has only a `cidr_block`.
            destination := rule.get("destination") or rule.get("cidr_block") or rule.require("destination"),
            # The destination of a service gateway's rule is a label.
            rule.get_or_unknown("destination_type")
            if rule.get("destination_type") or "/" not in destination
            else CIDR_BLOCK,
            rule.require("network_entity_id"),
            rule.get("description"),
            rule.get("route_type") and rule.get_or_unknown("route_type"),
        )
        for rule in table.parts("route_rules")
    )

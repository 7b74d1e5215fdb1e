# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Calls about route tables: one small method for each, which uses our models."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import asdict
from typing import Any

from .caller import Caller
from .route_rule import CIDR_BLOCK, Request, RouteRule, RouteTable, merge


class Routing(Caller):
    """Route tables. Every method raises CloudError.

    :param oci: the SDK
    :param client: its VirtualNetworkClient
    """

    def route_table(self, route_table_id: str) -> RouteTable:
        """Return a route table."""
        return _table(self._call("GetRouteTable", "get_route_table", route_table_id))

    def set_rules(self, table: RouteTable, rules: Iterable[RouteRule]) -> RouteTable:
        """Replace all rules of a route table, unless somebody else has changed it since it was read."""
        models = self._oci.core.models
        details = models.UpdateRouteTableDetails(route_rules=[models.RouteRule(**asdict(r)) for r in rules])
        return _table(self._call("UpdateRouteTable", "update_route_table", table.id, details, if_match=table.etag))

    def write(self, route_table_id: str, requests: Sequence[Request]) -> None:
        """Change single rules of a table. Start again if somebody else has changed it since it was read."""

        def once() -> None:
            table = self.route_table(route_table_id)
            if (rules := merge(requests, table.rules)) != table.rules:
                self.set_rules(table, rules)

        # The VNIC of the private IP may have been allowed to forward only a moment ago.
        self._patience.call(once, lambda error: error.kind == "changed" or "invalid route target" in error.message)


def _table(response: Any) -> RouteTable:
    rules = tuple(
        # An old rule, from before there were types of destinations, has only a `cidr_block`.
        RouteRule(
            r.destination or r.cidr_block,
            r.destination_type or CIDR_BLOCK,
            r.network_entity_id,
            r.description,
            r.route_type,
        )
        for r in response.data.route_rules
    )
    return RouteTable(response.data.id, rules, response.headers.get("etag"))

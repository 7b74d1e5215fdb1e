# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the routes and routing rules for specific networks that cloudvip has not created."""

from ipaddress import IPv4Network
from typing import Any, Dict, Iterator, List, NamedTuple, Set

from cloudvip.base.netdev import Ip, NetdevError
from cloudvip.core.router import routes

MAIN = "main"


class ForeignEntry(NamedTuple):
    """A route or routing rule that cloudvip has not created, and the network that it matches.

    kind: "route" or "rule". arguments: for `ip KIND delete`. table, via, interface, metric: only for a route.
    """

    kind: str
    arguments: str
    network: IPv4Network
    table: str = ""
    via: str = ""
    interface: str = ""
    metric: int = 0


def read(ip: Ip) -> List[ForeignEntry]:
    """Return the foreign routes and rules, except default routes and routes in unused tables. Raises NetdevError."""
    rules = routes.list_json(ip, "rule", "show")
    tables = {str(rule.get("table")) for rule in rules} - {"local"}
    try:
        return [*_rules(rules), *_routes(routes.list_json(ip, "route", "show", "table", "all"), tables)]
    except (ValueError, KeyError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def _rules(rules: List[Dict[str, Any]]) -> Iterator[ForeignEntry]:
    for rule in rules:
        named = {
            word: IPv4Network((rule[key], rule.get(key + "len", 32)), strict=False)
            for word, key in (("from", "src"), ("to", "dst"))
            if rule.get(key, "all") not in ("all", "0")
        }
        words = " ".join(f"{word} {network}" for word, network in named.items())
        yield from (ForeignEntry("rule", f"{words} priority {rule['priority']}", network) for network in named.values())


def _routes(listed: List[Dict[str, Any]], tables: Set[str]) -> Iterator[ForeignEntry]:
    for route in listed:
        table = str(route.get("table", MAIN))
        if route["dst"] == "default" or table not in tables or routes.is_ours(route):
            continue
        via, interface = route.get("gateway", ""), route.get("dev", "")
        options = {"via": via, "dev": interface, "metric": route.get("metric"), "table": route.get("table")}
        words = [route.get("type", ""), route["dst"], *(f"{key} {value}" for key, value in options.items() if value)]
        network = IPv4Network(route["dst"])
        yield ForeignEntry("route", " ".join(words).strip(), network, table, via, interface, route.get("metric", 0))

# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the routes and routing rules for specific networks that cloudvip has not created."""

from ipaddress import IPv4Network
from typing import Dict, Iterable, Iterator, List, NamedTuple, Set

from cloudvip.base.netdev import Entry, Ip, NetdevError
from cloudvip.core.router import migrations, routes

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


def read(ip: Ip, networks: Iterable[IPv4Network]) -> List[ForeignEntry]:
    """Return the foreign rules, and at least those foreign routes that overlap the networks. Raises NetdevError.

    Default routes and routes in unused tables are left out.
    """
    rules = ip.entries("-4", "rule", "show")
    tables = {str(rule.get("table")) for rule in rules} - {"local"}
    selectors = [{word: block} for block in _blocks(networks) for word in ("match", "root")]
    listed = [route for each in selectors for route in ip.routes("-4", table="all", **each)]
    try:
        return [*_rules(rules), *dict.fromkeys(_routes(listed, tables))]
    except (ValueError, KeyError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def _blocks(networks: Iterable[IPv4Network]) -> List[IPv4Network]:
    """Return a few networks that cover all of these, one for each first octet: every query walks all routes."""
    blocks: Dict[int, IPv4Network] = {}
    for network in networks:
        octet = network[0].packed[0]
        block = blocks.get(octet, network)
        while network[0] not in block or network[-1] not in block:
            block = block.supernet()
        blocks[octet] = block
    return list(blocks.values())


def _rules(rules: List[Entry]) -> Iterator[ForeignEntry]:
    for rule in rules:
        named = {
            word: IPv4Network((rule[key], rule.get(key + "len", 32)), strict=False)
            for word, key in (("from", "src"), ("to", "dst"))
            if rule.get(key, "all") not in ("all", "0")
        }
        words = " ".join(f"{word} {network}" for word, network in named.items())
        yield from (ForeignEntry("rule", f"{words} priority {rule['priority']}", network) for network in named.values())


def _routes(listed: List[Entry], tables: Set[str]) -> Iterator[ForeignEntry]:
    for route in listed:
        table = str(route.get("table", MAIN))
        if (
            route["dst"] == "default"
            or table not in tables
            or routes.is_ours(route)
            or migrations.is_last_resort(route)
        ):
            continue
        via = route.get("gateway", "")
        interface = route.get("dev", "")
        options = {"via": via, "dev": interface, "metric": route.get("metric"), "table": route.get("table")}
        words = [route.get("type", ""), route["dst"], *(f"{key} {value}" for key, value in options.items() if value)]
        network = IPv4Network(route["dst"])
        yield ForeignEntry("route", " ".join(words).strip(), network, table, via, interface, route.get("metric", 0))

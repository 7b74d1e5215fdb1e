# SPDX-License-Identifier: GPL-3.0-or-later
"""Log what the filters, the isolation and the source check drop. These rules only log; the next one drops as before."""

import re
from typing import Dict, List, Sequence

from cloudvip.base.netdev import Interface
from cloudvip.core.router.customers import CONNECTION_ENDS, lookups, named_chain
from cloudvip.core.router.settings import Routing
from cloudvip.core.router.syntax import Chains, interface_of

# One customer must not use up the lines of all.
_EACH = "limit rate 1/second burst 10 packets"
_ALL = "rate 50/second burst 100 packets"
_LONGEST_NAME = 64


def with_log(chains: Chains, routing: Routing, interfaces: Sequence[Interface]) -> Chains:
    """Return the chains with a rule that logs before each rule of those kinds."""
    logged = {"limit logged": [_ALL], **{name: list(rules) for name, rules in chains.items()}}
    for direction, end in CONNECTION_ENDS.items():
        names = {each.known_as: each.name for each in routing.networks if getattr(each, direction) is not None}
        if names:
            first_drop = next(index for index, rule in enumerate(logged[direction]) if rule.endswith(" drop"))
            logged[direction][first_drop:first_drop] = lookups(end, "vmap", _jumps(logged, direction, names))

    pods = {interface_of(interfaces, each.vip): each.vip.name for each in reversed(routing.subnets)}
    if routing.isolated:
        behind = (network for each in routing.subnets if each.isolated for network in each.networks)
        by_customer = _jumps(logged, "isolation", {each.known_as: each.name for each in behind})
        chain = named_chain(
            logged, "log", [*lookups("ip saddr", "vmap", by_customer), _by_pod(logged, "isolation", pods)]
        )
        logged["forward"].insert(0, logged["forward"][0].replace("counter drop", "jump " + chain))
    if pods and "reverse_path" in logged:
        # The source is false, so only the POD is known.
        chain = named_chain(logged, "log", [_by_pod(logged, "source", pods)])
        logged["reverse_path"].insert(-1, logged["reverse_path"][-1].replace("counter drop", "jump " + chain))
    return logged


def _by_pod(chains: Chains, reason: str, pods: Dict[str, str]) -> str:
    verdicts = _jumps(chains, reason, pods)
    return "iifname vmap { " + ", ".join(f"{name} : {verdict}" for name, verdict in sorted(verdicts.items())) + " }"


def _jumps(chains: Chains, reason: str, names: Dict[str, str]) -> Dict[str, str]:
    """Add a chain that logs for each name, and return the verdicts that lead there, with the keys of `names`."""
    # From the base chain of a filter, `goto` would skip the drop. Elsewhere it ends the search for a name.
    verb = "jump" if reason in CONNECTION_ENDS else "goto"
    return {key: f"{verb} {named_chain(chains, 'log', _logging(reason, name))}" for key, name in names.items()}


def _logging(reason: str, name: str) -> List[str]:
    # nft has no way to quote a quotation mark, a dollar sign or a backslash, and limits the prefix in bytes.
    text = re.sub(r"[$\\\x00-\x1f]", "_", name.replace('"', "'"))
    text = text.encode("utf-8")[:_LONGEST_NAME].decode("utf-8", "ignore")
    return [f'{_EACH} limit name "logged" log prefix "cloudvip {reason} {text}: "']

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Word the problems that the trial has found in the owner's rules; pure functions."""

from typing import Any, Iterable, Mapping

from .openings import FORWARD, PEERS, PORTS, TO_PEERS, Openings, VipPort

Problem = Mapping[str, Any]
_SHOWN = 5
_EXPECTED = (
    "Expected only the default policy or the final catch-all of the node's firewall to drop what the inventory names. "
    "The firewall was not changed. To open it yourself, set firewall_provider: none."
)
_NARROW_IT = " Or narrow `from` to the clients that you accept, or delete the port from the VIP's `ports`."
OWN_FORWARDING = (
    "the node's own rules forward only a part of the traffic between the VIPs' interfaces, and cloudvip's rule "
    "forwards the rest now{}\n  To leave the forwarding to your rules, write `cloudvip_forwarding: own`. To go on "
    "forwarding everything between these interfaces, write `cloudvip_forwarding: routed`."
)


def is_new(problem: Problem, wanted: Openings) -> bool:
    """Return whether a run has to stop for traffic that a rule of the owner's closes.

    It need not if the cluster's traffic passes ahead of that rule. Nor if the owner has closed what an earlier run has
    opened, because the run changes nothing about that.
    """
    if problem["kind"] in (PEERS, TO_PEERS):
        return not problem["passes"]
    port = VipPort(problem["destination"], problem["protocol"], problem["ports"], problem["source"])
    was_routed = problem["kind"] == FORWARD and wanted.before.forwards_between([problem["interface"]])
    was_open = port in wanted.before.ports or was_routed
    return bool(problem["passes"] or not was_open)


def closed(problem: Problem, rule: str, pasted: str) -> str:
    """Describe declared traffic that a rule stops. pasted: a rule that would admit it, if one can be given."""
    remedy = f"To admit it, put this rule before that one: {pasted}\n " if pasted and problem["kind"] != FORWARD else ""
    remedy += " Or change that rule." if remedy else "Accept this traffic before that rule, or change that rule."
    return f"{problem['text']} is dropped by {rule}\n  {remedy}{_NARROW_IT * (problem['kind'] == PORTS)}"


def lifted(problem: Problem, rule: str, remedy: str) -> str:
    """Describe a ban that a rule of cloudvip would precede."""
    return f"admitting {problem['text'] or 'what the inventory names'} would lift {rule}\n  {remedy}"


def refuse(found: Iterable[str]) -> None:
    """Raise ValueError if there are problems."""
    distinct = list(dict.fromkeys(found))
    if distinct:
        more = [f"and {len(distinct) - _SHOWN} more"] if len(distinct) > _SHOWN else []
        raise ValueError("\n- ".join([_EXPECTED, *distinct[:_SHOWN], *more]))

# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate ``pacemaker_totem``, the user's further options for the section `totem` of corosync.conf.

Only known options with numbers or fixed words reach the file. corosync itself ignores an option that is misspelt.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from ....module_utils._pacemaker.totem import OPTIONS, READ_AT_START, SWITCH, Allowed
from ..._base.problems import Problems, read_choice, suggest
from ..._base.values import parse_collection, parse_int, switch

VARIABLE = "pacemaker_totem"
# The options that the role sets or depends on, and what to do instead.
_RESERVED = {
    "token": "set pacemaker_token, from which the agent's limits and the other timers follow",
    "consensus": "set pacemaker_consensus",
    "cluster_name": "set cloudvip_cluster",
    "interface": "cloudvip_interface chooses the link, and its timers follow from pacemaker_token",
    **dict.fromkeys(
        ("token_coefficient", "heartbeat_failures_allowed"), "pacemaker_token alone says when a node is suspected"
    ),
    **dict.fromkeys(
        ("version", "transport", "secauth", "crypto_cipher", "crypto_hash"),
        "the cluster always uses knet with AES-256 and SHA-256",
    ),
    **dict.fromkeys(("key", "keyfile"), "the key is /etc/corosync/authkey, which a file authkey.new replaces"),
    **dict.fromkeys(("nodeid", "clear_node_high_bit"), "the role assigns the node IDs"),
    "config_version": "corosync would exit on a node that returns after it has missed a run",
}


def parse(value: object, token: int, consensus: int, problems: Problems) -> dict[str, str]:
    """Return the valid options in corosync's notation, sorted by name. The timeouts are in milliseconds."""
    given = parse_collection(value)
    if given in (None, ""):
        return {}
    if not isinstance(given, Mapping):
        problems.add_message(f"{VARIABLE}: expected a mapping, such as {{token_retransmits_before_loss_const: 10}}")
        return {}
    options = {}
    # The message for a wrong name has no value, which may be a key.
    for name in sorted(given, key=str):
        if name in _RESERVED:
            problems.add_message(f"{VARIABLE}.{name}: expected no such option: {_RESERVED[name]}")
        elif name not in OPTIONS:
            hint = suggest(name, [*OPTIONS, *_RESERVED]) or f": {', '.join(sorted(OPTIONS))}"
            problems.add_message(f"{VARIABLE} has {str(name)!r}: expected an option of corosync's section totem{hint}")
        elif (read := _read(f"{VARIABLE}.{name}", given[name], OPTIONS[name], problems)) is not None:
            options[name] = read
    _check_timers({name: int(text) for name, text in options.items() if text.isdigit()}, token, consensus, problems)
    return options


def _read(label: str, value: object, allowed: Allowed, problems: Problems) -> str | None:
    if isinstance(allowed, range):
        if (number := parse_int(value, allowed[0], allowed[-1])) is not None:
            return str(number)
        problems.add(label, value, f"a whole number from {allowed[0]} to {allowed[-1]}")
        return None
    if allowed == SWITCH and (is_on := switch(value)) is not None:
        return "yes" if is_on else "no"
    return read_choice(label, value, allowed, problems)


def _check_timers(numbers: Mapping[str, int], token: int, consensus: int, problems: Problems) -> None:
    """Report timers that corosync would refuse, or with which a healthy cluster would lose its token."""
    tries = "token_retransmits_before_loss_const"
    shortest = OPTIONS["token_retransmit"][0]
    retransmit = numbers.get("token_retransmit", int(token / (numbers.get(tries, 4) + 0.2)))
    if retransmit < int(shortest):
        expectation = f"a number that leaves {shortest} ms for each retransmission within pacemaker_token, {token}"
        problems.add(f"{VARIABLE}.{tries}", numbers.get(tries), expectation)
    for name, limit, what in (
        ("join", consensus, "pacemaker_consensus"),
        ("token_retransmit", token, "pacemaker_token"),
        ("hold", retransmit, "the token's retransmit timeout"),
    ):
        if name in numbers and numbers[name] >= limit:
            problems.add(f"{VARIABLE}.{name}", numbers[name], f"less than {what}, {limit}")


def ignored(options: Iterable[str], unknown: Mapping[str, Iterable[str]]) -> list[str]:
    """Return an error for each option that a node's corosync would ignore. `unknown` has those options by node."""
    lacking = {name: [node for node, names in unknown.items() if name in names] for name in options}
    return [
        f"{VARIABLE}.{name}: expected no such option, because the corosync of {' and '.join(nodes)} is too old for it "
        "and would ignore it. Remove the option, or update corosync"
        for name, nodes in lacking.items()
        if nodes
    ]


def needing_restart(options: Mapping[str, str], running: Iterable[str]) -> list[str]:
    """Describe each change of an option that a running corosync cannot apply.

    :param running: the settings of each running corosync, as corosync-cmapctl prints them
    """
    found = {}
    for text in running:
        had = dict(re.findall(r"^totem\.(\w+) \(\w+\) = (.+)$", text, re.MULTILINE))
        for name in (name for name in READ_AT_START if had.get(name) != options.get(name)):
            wanted = f"= {options[name]}" if name in options else "is not set"
            found[name] = (
                f"{VARIABLE}.{name} {wanted}: expected {had.get(name, 'no such option')}, as in the running corosync, "
                "which reads this option only at its start."
            )
    return list(found.values())

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The files and chains of ufw, and the places that cloudvip's rules can have in them; pure functions.

The rules are written into ufw's files, as its manual recommends: the ufw command supports VRRP only since 0.36.2, and
would replace a user's rule for the same packets.
"""

import re
from typing import Dict, List, Mapping

from . import iptables
from .openings import EVERYONE, FORWARD, HOOKS, PEERS, TO_PEERS
from .placement import ChainName, ListedRule, Listing, SpelledRule, WantedRule

SETTINGS = "/etc/ufw/ufw.conf"
DEFAULTS = "/etc/default/ufw"
# In the order in which a packet passes them.
_PARTS = ("before", "user", "after")
_PREFIXES = {4: "ufw", 6: "ufw6"}
# after.rules sends some ports, such as Samba's, straight to the default policy by a jump to a chain of the first kind.
# Those of the second kind are in the files.
CONVENTIONS = (r"ufw6?-skip-to-policy-\w+", r"ufw6?-(before|user|after)-(input|forward|output)")


def is_enabled(settings: str) -> bool:
    """Return whether the text of ufw.conf enables ufw. ufw.service is active even if ufw is disabled."""
    return re.search(r"""^\s*ENABLED=["']?yes""", settings, re.MULTILINE | re.IGNORECASE) is not None


def paths(version: int) -> Dict[str, str]:
    """Return the path of each part's file."""
    return {part: f"/etc/ufw/{part}{_PREFIXES[version][3:]}.rules" for part in _PARTS}


def is_own_chain(chain: str) -> bool:
    return chain.startswith(("ufw-", "ufw6-"))


def part_of(chain: ChainName) -> str:
    """Return the part whose file has a chain."""
    return chain[1].split("-")[1]


def joined(version: int, texts: Mapping[str, str], defaults: str) -> str:
    """Return the table that ufw makes of the texts of its files, and of its settings in `defaults`."""
    prefix = _PREFIXES[version]
    tables = "".join(map(iptables.filter_only, texts.values()))
    rules = re.findall(r"(?m)^-A .*", tables)
    policies = []
    for hook in ("input", "forward", "output"):
        written = re.search(rf"""(?m)^DEFAULT_{hook.upper()}_POLICY=["']?(\w+)""", defaults)
        accepts = written.group(1) == "ACCEPT" if written else hook == "output"
        policies.append(f":{hook.upper()} {'ACCEPT' if accepts else 'DROP'} [0:0]")
        jumps = [f"-A {hook.upper()} -j {prefix}-{part}-{hook}" for part in _PARTS]
        rules = [*jumps, *rules, f"-A {prefix}-skip-to-policy-{hook} -j {'ACCEPT' if accepts else 'DROP'}"]
    named = [*re.findall(r"(?m)^:(\S+) -", tables), *re.findall(rf"(?:-A|-[jg]) ({prefix}-\S+)", "\n".join(rules))]
    return "\n".join(["*filter", *policies, *(f":{name} - [0:0]" for name in dict.fromkeys(named)), *rules, "COMMIT\n"])


def listing_of(version: int, texts: Mapping[str, str], defaults: str) -> Listing:
    """Return the rules of `joined`, those from the files with their paths and lines."""
    whole = iptables.parse(joined(version, texts, defaults), version).listing
    chains: Dict[ChainName, List[ListedRule]] = {}
    for path, text in texts.items():
        for chain, rules in iptables.parse(text, version, path).listing.chains.items():
            chains.setdefault(chain, []).extend(rules)
    for chain, rules in whole.chains.items():
        of_frame = rules[: len(rules) - len(chains.get(chain, ()))]
        chains[chain] = [*(rule._replace(text="") for rule in of_frame), *chains.get(chain, ())]
    return whole._replace(chains=chains)


def adapt(listing: Listing, rule: WantedRule) -> WantedRule:
    """Return a rule in one of the chains that the files have. The end of after.rules is just before the policy."""
    table, chain = rule.chain
    prefix = "ufw6" if table.startswith("ip6") else "ufw"
    if rule.kind in (PEERS, TO_PEERS):
        return rule._replace(chain=(table, f"{prefix}-before-{HOOKS[rule.kind]}"))
    if re.fullmatch(CONVENTIONS[1], chain):
        return rule
    after = (table, f"{prefix}-after-{HOOKS[rule.kind]}")
    end = len(listing.owners(after))
    return rule._replace(chain=after, place=end, tolerated=(end, end))


def preamble(spelled: SpelledRule) -> str:
    """Return the line from which ufw makes a rule in user.rules again. Empty for the rules of the other files."""
    rule = spelled.wanted
    if part_of(rule.chain) != "user":
        return ""
    everyone = EVERYONE[6 if rule.chain[0].startswith("ip6") else 4]
    source = iptables.without_host_prefix(rule.source)
    links = [f"{word}_{name}" for way in rule.ways for word, name in zip(("in", "out"), way) if name]
    action = "route:allow" if rule.kind == FORWARD else "allow"
    service = f"{rule.protocol or 'any'} {rule.ports.replace('-', ':') or 'any'}"
    ends = f"{rule.destination or everyone} any {source or everyone} {'!'.join(links) or 'in'}"
    return f"{iptables.TUPLE} {action} {service} {ends}{iptables.OWN_TUPLE_END}\n"

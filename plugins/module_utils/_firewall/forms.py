# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Each firewall's loaded rules and those for the boot, as the trial needs them; pure functions."""

import re
from functools import partial
from typing import Container, Dict, List, Mapping, Optional, Sequence, Tuple

from . import iptables, nftables, ufw
from .iptables import FilterTable
from .nftables import NftRuleset
from .placement import SpelledRule, WantedRule
from .trial import RuleText

_Rules = Optional[Sequence[SpelledRule]]


def of_nftables(ruleset: NftRuleset, path: str, options: Sequence[str]) -> RuleText:
    """Return a configuration that begins at a path, or a listing. options: those of nft."""
    written = partial(nftables.as_one_text, ruleset, path)
    command = ["nft", *options, "--file", "-"]
    return RuleText(ruleset.listing, command, written, nftables.spell, nftables.paste, nftables.read)


def of_iptables(version: int, text: str, table: FilterTable) -> RuleText:
    """Return a text in the format of iptables-save, of which `table` is the result of parsing."""

    def written(rules: _Rules) -> str:
        return iptables.filter_only(text if rules is None else iptables.edit(text, table, rules).text)

    command = iptables.trial_command(version)
    return RuleText(table.listing, command, written, iptables.spell, iptables.paste, iptables.read, is_shared=True)


def _spell_for_ufw(rule: WantedRule) -> List[SpelledRule]:
    """Return a rule's lines, unless ufw could not keep it: its rules for users cannot leave out an interface."""
    is_negated = any(way[0].startswith("!") for way in rule.ways)
    return [] if is_negated and ufw.part_of(rule.chain) == "user" else iptables.spell(rule)


def of_loaded_ufw(version: int, text: str, table: FilterTable) -> RuleText:
    """Return the loaded rules of ufw, as `of_iptables` does."""
    found = of_iptables(version, text, table)
    return found._replace(spell=_spell_for_ufw, adapt=partial(ufw.adapt, table.listing), conventions=ufw.CONVENTIONS)


def of_ufw_files(version: int, texts: Mapping[str, str], defaults: str) -> RuleText:
    """Return the files of ufw by their paths, with the text of its settings."""

    def written(rules: _Rules) -> str:
        return ufw.joined(version, texts if rules is None else ufw_files(version, texts, rules), defaults)

    listing = ufw.listing_of(version, texts, defaults)
    syntax = (iptables.trial_command(version), written, _spell_for_ufw, iptables.paste, iptables.read)
    return RuleText(listing, *syntax, partial(ufw.adapt, listing), ufw.CONVENTIONS, True)


def ufw_files(version: int, texts: Mapping[str, str], rules: Sequence[SpelledRule]) -> Dict[str, str]:
    """Return the files of ufw with only these rules of cloudvip."""
    found = {}
    for part, path in ufw.paths(version).items():
        if path in texts:
            here = [rule for rule in rules if ufw.part_of(rule.wanted.chain) == part]
            found[path] = iptables.edit(texts[path], iptables.parse(texts[path], version), here, ufw.preamble).text
    return found


def unmarked_in_ufw(version: int, texts: Mapping[str, str]) -> Container[Tuple[str, str]]:
    """Return cloudvip's rules in user.rules, which ufw loads without their comments once it has rewritten the file."""
    listing = iptables.parse(texts.get(ufw.paths(version)["user"], ""), version).listing
    return {(chain[1], rule.own_id) for chain, _place, rule in listing.own()}


def without_ufw(loaded: str, saved: str) -> str:
    """Return the loaded rules with ufw's chains empty, and with the policies of the saved ones. ufw sets its own."""
    text = re.sub(r"(?m)^-A ufw6?-.*\n", "", loaded)
    for chain, policy in re.findall(r"(?m)^:(INPUT|FORWARD|OUTPUT) (\w+)", iptables.filter_only(saved)):
        text = re.sub(rf"(?m)^:{chain} \w+", f":{chain} {policy}", text)
    return text


def only_ufw(loaded: str) -> str:
    """Return the loaded rules without those of the base chains that are not ufw's."""
    return re.sub(r"(?m)^-A (INPUT|FORWARD|OUTPUT) (?!-j ufw6?-).*\n", "", loaded)

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Place cloudvip's rules in iptables, ufw or nftables by the experiments of the package `cloudvip_firewall_trial`."""

import base64
import importlib
import io
import os
import sys
import zipfile
from typing import Any, Callable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from . import placement, refusals
from .openings import FORWARD, PEERS, TO_PEERS, Openings, for_trial
from .placement import Listing, SpelledRule, WantedRule
from .refusals import Problem

_MOVE = (
    "cloudvip can add its rule only before that one. Move the ban up: before the catch-all, and out of a chain "
    "that several rules jump to. In ufw, ban with `ufw deny`. Or delete the ban."
)
_UNTRIED = (
    "Notice: {} could not be tried on a copy of the node's network ({}). cloudvip's rules go before a last `drop` or "
    "`reject`, or at the end of their chains. Check that your bans and limits still hold, and try the ports."
)


class RuleText(NamedTuple):
    """One form of a firewall's rules: the loaded ones, or those for the boot.

    :param name: for messages
    :param command: loads the result of `written`
    :param written: returns all rules with only these of cloudvip; with None, as they are now
    :param spell: returns a rule in the firewall's syntax
    :param paste: the same without cloudvip's comment, for a person to add
    :param adapt: returns a rule at a place where this firewall can have it
    :param conventions: the chains that mean something to the firewall's program: see the trial's `Conventions`
    :param is_shared: whether other programs add their rules to the same chains
    """

    name: str
    listing: Listing
    command: Sequence[str]
    written: Callable[[Optional[Sequence[SpelledRule]]], str]
    spell: Callable[[WantedRule], List[SpelledRule]]
    paste: Callable[[WantedRule], str]
    adapt: Callable[[WantedRule], WantedRule] = lambda rule: rule
    conventions: Tuple[str, str] = ("", "")
    is_shared: bool = False


def load_package(code: str, directory: str, name: str) -> Any:
    """Return a module of the trial. code: its archive, in base64. Raises OSError."""
    unpacked = os.path.join(directory, "firewall-trial")
    if unpacked not in sys.path:
        # Python would compile each source twice if it imported from the archive.
        with zipfile.ZipFile(io.BytesIO(base64.b64decode(code))) as archive:
            archive.extractall(unpacked)
        sys.path.insert(0, unpacked)
        sys.dont_write_bytecode = True
    return importlib.import_module(f"cloudvip_firewall_trial.{name}")


class RulePlacer:
    """Decides on cloudvip's rules in each form of a firewall. The methods raise ValueError if a run is refused.

    :param package: returns the module `trial` of the package
    """

    def __init__(self, wanted: Openings, package: Callable[[], Any]) -> None:
        self.wanted = wanted
        self.notices: List[str] = []
        self._package = package
        self._trial: Any = None
        self._tried: List[Tuple[Listing, List[WantedRule]]] = []

    def place(self, text: RuleText) -> List[SpelledRule]:
        """Return the rules that a form has to have. If that is a change, it has been tried."""
        has_work = self.wanted.peers or self.wanted.ports or self.wanted.forward
        if not (has_work and text.listing.hooks):
            return []
        try:
            return self._by_trial(text)
        except self._package().ERRORS as error:
            return self._spelled(text, self._without_trial(text, " ".join(str(error).split())[:300]))

    def _by_trial(self, text: RuleText) -> List[SpelledRule]:
        self._trial = self._trial or self._package().FirewallTrial(for_trial(self.wanted))
        owners = (text.command, text.written([]))
        now = (text.command, text.written(None))
        planned = self._trial.plan(owners, now, text.conventions)
        refusals.refuse(self._describe(text, planned["problems"]))
        needed = [self._wanted_rule(each) for each in planned["rules"] if each["kind"] != PEERS]
        self._tried.append((text.listing, needed))
        # A ban daemon puts its chains first at each start. That is no reason to move a rule that works.
        are_behind = any(place for _chain, place, _rule in text.listing.own())
        rules = self._spelled(text, needed, are_behind and text.is_shared and self._trial.admits_peers(now))
        if any(placement.difference(text.listing, rules)):
            changed = (text.command, text.written(rules))
            refusals.refuse(self._describe(text, self._trial.prove(owners, changed, text.conventions)))
        return rules

    def _without_trial(self, text: RuleText, reason: str) -> List[WantedRule]:
        """Return the rules of another form that has the same chains, or else those that need no trial."""
        self.notices.append(_UNTRIED.format(text.name, reason))
        for listing, rules in self._tried:
            same_chains = listing.hooks.keys() == text.listing.hooks.keys()
            if same_chains and all(len(listing.owners(c)) == len(text.listing.owners(c)) for c in text.listing.chains):
                return rules
        return placement.without_trial(text.listing, self.wanted)

    def _spelled(self, text: RuleText, needed: List[WantedRule], peers_stay: bool = False) -> List[SpelledRule]:
        inputs = (chain for chain, (hook, _drops) in text.listing.hooks.items() if hook == "input")
        peers = [rule for chain in inputs for rule in placement.for_peers(self.wanted, chain, PEERS)]
        rules = [text.adapt(rule) for rule in (*peers, *needed)]
        anywhere = (0, sys.maxsize)
        rules = [rule._replace(tolerated=anywhere) if rule.kind == PEERS and peers_stay else rule for rule in rules]
        return placement.settled(text.listing, (each for rule in rules for each in text.spell(rule)))

    def _wanted_rule(self, found: Problem) -> WantedRule:
        """Return a rule of the trial's. The node's own address is left out of those for the cluster's traffic."""
        return WantedRule(
            found["kind"],
            (found["table"], found["chain"]),
            "" if found["kind"] == TO_PEERS else found["source"],
            "" if found["kind"] == PEERS else found["destination"],
            found["protocol"],
            found["ports"],
            self._ways(found),
            found["position"],
            (found["earliest"], found["position"]),
        )

    def _ways(self, found: Problem) -> Sequence[Tuple[str, str]]:
        """Return the pairs of incoming and outgoing interface to which the rule for a problem is limited."""
        way = (found["incoming"], found["outgoing"])
        if any(way):
            return (way,)
        return placement.all_routed(self.wanted) if found["kind"] == FORWARD else ()

    def _describe(self, text: RuleText, problems: Sequence[Problem]) -> Iterator[str]:
        for problem in problems:
            rule = _named(text.listing, problem)
            if problem["problem"] == "would close":
                yield refusals.OWN_FORWARDING.format(f", such as {problem['example']}")
            elif problem["problem"] == "lifts":
                yield refusals.lifted(problem, rule, _MOVE)
            elif problem["problem"] == "closes":
                yield f"cloudvip's rules would close {problem['example']}, which passes by {rule}"
            elif problem["problem"] == "stays closed" or refusals.is_new(problem, self.wanted):
                yield refusals.closed(problem, rule, self._to_paste(text, problem))

    def _to_paste(self, text: RuleText, problem: Problem) -> str:
        unplaced = {"incoming": "", "outgoing": "", "chain": "", "position": 0, "earliest": 0}
        return text.paste(self._wanted_rule({**problem, **unplaced}))


def _named(listing: Listing, problem: Problem) -> str:
    """Return the rule at which a problem's path ends, after the rule that leads there."""
    texts = []
    for chain, position in problem["path"]:
        texts += [rule.text for rule in listing.owners((problem["table"], chain))[position : position + 1]]
    default = f"the policy of the chain {problem['path'][0][0]}" if problem["path"] else ""
    return ", which leads to ".join([text for text in texts if text][-2:]) or default

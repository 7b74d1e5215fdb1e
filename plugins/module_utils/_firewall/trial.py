# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Place cloudvip's rules in iptables, ufw or nftables by the experiments of the package `cloudvip_firewall_trial`."""

import base64
import importlib
import io
import os
import sys
import zipfile
from contextlib import contextmanager
from typing import Any, Callable, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from .._unexpected import describe
from . import placement, refusals
from .openings import FORWARD, PEERS, TO_PEERS, Openings, for_trial
from .placement import ChainName, ListedRule, Listing, SpelledRule, WantedRule
from .refusals import Problem

_MOVE = (
    "cloudvip can add its rule only before that one. Move the ban up: before the catch-all, and out of a chain "
    "that several rules jump to. In ufw, ban with `ufw deny`. Or delete the ban."
)
_MOST_CHARACTERS = 300


class NoCopyError(Exception):
    """The firewall could not be tried on a copy. The text is the cause."""


class RuleText(NamedTuple):
    """One form of a firewall's rules: the loaded ones, or those for the boot.

    :param command: loads the result of `written`
    :param written: returns all rules with only these of cloudvip; with None, as they are now
    :param spell: returns a rule in the firewall's syntax
    :param paste: the same without cloudvip's comment, for a person to add
    :param read: returns what a rule of cloudvip for clients admits, or raises ValueError
    :param adapt: returns a rule at a place where this firewall can have it
    :param conventions: the chains that mean something to the firewall's program: see the trial's `Conventions`
    :param is_shared: whether other programs add their rules to the same chains
    """

    listing: Listing
    command: Sequence[str]
    written: Callable[[Optional[Sequence[SpelledRule]]], str]
    spell: Callable[[WantedRule], List[SpelledRule]]
    paste: Callable[[WantedRule], str]
    read: Callable[[ChainName, ListedRule], WantedRule]
    adapt: Callable[[WantedRule], WantedRule] = lambda rule: rule
    conventions: Tuple[str, str] = ("", "")
    is_shared: bool = False

    def spelled(self, rules: Iterable[WantedRule]) -> List[SpelledRule]:
        """Return new rules in this firewall's syntax, at places where it can have them."""
        return [each for rule in rules for each in self.spell(self.adapt(rule))]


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


@contextmanager
def trying(package: Callable[[str], Any]) -> Iterator[None]:
    """Turn each exception of the trial into NoCopyError. package: returns one of its modules by the name."""
    expected: Any = ()
    try:
        expected = package("trial").ERRORS
        yield
    except expected as error:
        raise NoCopyError(" ".join(str(error).split())[:_MOST_CHARACTERS]) from error
    except Exception as error:
        raise NoCopyError(describe(error)) from error


class RulePlacer:
    """Decides on cloudvip's rules in each form of a firewall, by trials.

    The methods raise ValueError if a run is refused, and NoCopyError.

    :param package: returns a module of the package by its name
    """

    def __init__(self, wanted: Openings, package: Callable[[str], Any]) -> None:
        self.wanted = wanted
        self._package = package
        self._trial: Any = None

    def place(self, text: RuleText) -> List[SpelledRule]:
        """Return the rules that a form has to have. If that is a change, it has been tried."""
        has_work = self.wanted.peers or self.wanted.ports or self.wanted.forward
        if not (has_work and text.listing.hooks):
            return []
        owners = (text.command, text.written([]))
        now = (text.command, text.written(None))
        planned = self._ask(lambda trial: trial.plan(owners, now, text.conventions))
        refusals.refuse(self._describe(text, planned["problems"]))
        peers = placement.from_peers(text.listing, self.wanted)
        # A ban daemon puts its chains first at each start. That is no reason to move a rule that works.
        are_behind = any(place for _chain, place, _rule in text.listing.own())
        if are_behind and text.is_shared and self._ask(lambda trial: trial.admits_peers(now)):
            peers = [rule._replace(tolerated=(0, sys.maxsize)) for rule in peers]
        needed = [self._wanted_rule(each) for each in planned["rules"] if each["kind"] != PEERS]
        rules = placement.settled(text.listing, text.spelled([*peers, *needed]))
        if any(placement.difference(text.listing, rules)):
            changed = (text.command, text.written(rules))
            harms = self._ask(lambda trial: trial.prove(owners, changed, text.conventions))
            refusals.refuse(self._describe(text, harms))
        return rules

    def _ask(self, question: Callable[[Any], Any]) -> Any:
        with trying(self._package):
            self._trial = self._trial or self._package("trial").FirewallTrial(for_trial(self.wanted))
            return question(self._trial)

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

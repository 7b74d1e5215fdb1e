# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Ask the package `cloudvip_firewall_trial` what the rules that firewalld has loaded do with the declared traffic."""

from typing import Any, Callable, Dict, Iterator, List, Optional, Sequence

from . import refusals
from .firewalld import PORT_PRIORITY, PORT_RULE
from .firewalld_layout import IN_ZONE, FirewalldLayout, Rank, of_policy
from .openings import FORWARD, PORTS, Openings, VipPort, for_trial
from .refusals import Problem
from .trial import trying

_MOVE = (
    "cloudvip's policy has to come before that rule. Give your policy a priority below 32766. With firewalld 0.9, "
    "give the zones of your interfaces the target `default`. Then reload firewalld."
)
_MOVE_IN_ZONE = (
    "cloudvip's rule has to come before the catch-all of the zone {}, and would come before that rule too. Give that "
    f"rich rule a priority below {PORT_PRIORITY}, or its policy a negative one. Then reload firewalld."
)
_CATCH_ALL = " If it is the zone's catch-all, give it the priority 32767."


class FirewalldAnswers:
    """Answers by experiment, once it is asked. The methods raise NoCopyError.

    :param package: returns a module of the package by its name
    :param forwarding_zones: the zones whose forwarding may be cloudvip's doing
    """

    def __init__(
        self, wanted: Openings, loaded: FirewalldLayout, package: Callable[[str], Any], forwarding_zones: Sequence[str]
    ) -> None:
        self._wanted = wanted
        self._loaded = loaded
        self._package = package
        self._forwarding_zones = forwarding_zones
        self._trial: Any = None

    def needed_ports(self, saved: FirewalldLayout) -> List[VipPort]:
        """Return the ports, or the parts of their ranges, whose clients the owner's rules do not admit for good."""
        parts: Dict[str, List[Problem]] = {}
        for part in self._ask(lambda trial: trial.ports()) or ():
            parts.setdefault(part["text"], []).append(part)
        found = []
        for port in self._wanted.ports:
            some = parts.get(str(port), [])
            needed = [each for each in some if not self._is_admitted(each, saved)]
            found += [port] if needed == some else [port._replace(ports=each["ports"]) for each in needed]
        return found

    def leaves_forwarding(self) -> bool:
        """Return whether the owner's zones and policies forward a part of the routed traffic, and are to go on."""
        return bool(self._ask(lambda trial: trial.leaves_forwarding()))

    def stops_outgoing(self) -> bool:
        """Return whether a policy of the owner's stops the cluster's traffic to the other nodes."""
        return bool(self._ask(lambda trial: trial.stops_outgoing()))

    def catch_all_zones(self) -> List[str]:
        """Return the zones that end with a catch-all, which comes before any policy. They need the rules for ports."""
        if not any(map(self._loaded.late_refusals, self._loaded.zones)):
            return []
        catch_alls = self._ask(lambda trial: list(trial.catch_alls())) or ()
        return sorted({each["section"][1] for each in catch_alls if self._is_late_catch_all(each)})

    def problems(self, priority: int, kinds: Sequence[str]) -> Iterator[str]:
        """Describe the owner's rules that forbid policies of cloudvip with a priority, for these kinds of clients."""
        rank = of_policy(priority)
        for problem in self._ask(lambda trial: list(trial.closing(self._loaded.ban_zones()))) or ():
            is_lifted = problem["kind"] in (PORTS, FORWARD) and self._is_behind(problem, rank)
            if refusals.is_new(problem, self._wanted) and not is_lifted and not self._is_late_catch_all(problem):
                advice = _CATCH_ALL if problem.get("is_catch_all") and problem["section"][0] == "zone" else ""
                yield refusals.closed(problem, _named(problem), "") + advice
        for kind in kinds:
            yield from (refusals.lifted(ban, _named(ban), _MOVE) for ban in self._bans_behind(kind, rank)[:1])
        for zone in self.catch_all_zones():
            for ban in self._bans_behind(PORTS, IN_ZONE):
                kind, name, _part = ban["section"]
                if kind == "policy" or name == zone:
                    yield refusals.lifted(ban, _named(ban), _MOVE_IN_ZONE.format(zone))

    def ban_behind(self, kind: str, rank: Rank) -> Optional[str]:
        """Describe a ban that the rules for a kind of traffic would lift at a rank. Ignores the targets of zones."""
        return next(map(_named, self._bans_behind(kind, rank)), None)

    def _bans_behind(self, kind: str, rank: Rank) -> List[Problem]:
        bans = self._ask(lambda trial: trial.bans(kind)) if self._loaded.has_rules_behind(rank) else None
        return [each for each in bans or () if self._is_behind(each, rank)]

    def _is_behind(self, problem: Problem, rank: Rank) -> bool:
        kind, name, _part = problem["section"]
        if kind == "zone" and rank == IN_ZONE and self._loaded.is_early(name, problem["from_end"]):
            return False
        return bool(kind) and self._loaded.is_behind(problem["section"], rank)

    def _is_late_catch_all(self, problem: Problem) -> bool:
        kind, name, part = problem["section"]
        ends_zone = problem.get("is_catch_all") and (kind, part) == ("zone", "post")
        return bool(ends_zone) and self._loaded.is_late(name, problem["from_end"])

    def _is_admitted(self, part: Problem, saved: FirewalldLayout) -> bool:
        return bool(part["admitted_by"]) and all(saved.keeps_open(each, self._loaded) for each in part["admitted_by"])

    def _ask(self, question: Callable[[Any], Any]) -> Any:
        if not (self._wanted.peers or self._wanted.ports or self._wanted.forward):
            return None
        with trying(self._package):
            if self._trial is None:
                sections = {**self._loaded.zones, **self._loaded.policies}
                with_ports = [name for name, each in sections.items() if any(map(PORT_RULE.fullmatch, each.rules))]
                arguments = (for_trial(self._wanted), self._forwarding_zones, with_ports)
                self._trial = self._package("firewalld").FirewalldTrial(*arguments)
            return question(self._trial)


def _named(problem: Problem) -> str:
    kind, name, _part = problem["section"]
    return f"firewalld{f', {kind} {name}' if kind else ''}: {problem['rule']}"

# SPDX-License-Identifier: GPL-3.0-or-later
"""Test that playbooks cope with missing fields: record which fields of a cloud's responses they read, then omit each.

A cloud takes part with a subclass of `Subject`. CLOUDVIP_SWEEP is a regular expression that selects cases by their
name, such as `ListPrivateIps vnicId absent`.
"""

import abc
import copy
import os
import random
import re
import traceback
from collections import Counter
from collections.abc import Mapping
from typing import NamedTuple

from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

STAGES = ("first run", "idle run", "teardown")


class Omission(NamedTuple):
    """A field that every object in every response to a call lacks. `path` has the nested keys, without list indexes."""

    call: str
    path: tuple[str, ...]
    form: str

    def __str__(self):
        return f"{self.call} {'.'.join(self.path)} {self.form}"


class Tap:
    """Intercepts a cloud's responses during one run, to omit a field and to record which fields are read."""

    def __init__(self, omission=None):
        self.omission, self.read = omission, set()

    def edit(self, call, body):
        """Remove the omitted field from a parsed response, in place, and return the response."""
        if self.omission and self.omission.call == call:
            _omit(body, self.omission.path, self.omission.form)
        return body

    def note(self, call, path):
        """Record that the collection has read a field."""
        self.read.add((call, tuple(path)))

    def watch(self, call, body, path=()):
        """Return a copy of a parsed response whose dictionaries record the keys that are looked up."""
        if isinstance(body, list):
            return [self.watch(call, each, path) for each in body]
        if not isinstance(body, dict):
            return body
        watched = _Watched({key: self.watch(call, value, (*path, key)) for key, value in body.items()})
        watched.note = lambda key: self.note(call, (*path, key))
        return watched


class _Watched(dict):
    def __getitem__(self, key):
        self.note(key)
        return super().__getitem__(key)

    def __contains__(self, key):
        self.note(key)
        return super().__contains__(key)

    def get(self, key, default=None):
        self.note(key)
        return super().get(key, default)


def _omit(body, path, form):
    if isinstance(body, list):
        for each in body:
            _omit(each, path, form)
    elif isinstance(body, dict) and path[0] in body:
        if path[1:]:
            _omit(body[path[0]], path[1:], form)
        elif form == "null":
            body[path[0]] = None
        else:
            del body[path[0]]


def instant_patience(timeout):
    """Return a RetryPolicy whose pauses take no time, so that a wait that cannot succeed ends at once."""
    slept = []
    return RetryPolicy(timeout, lambda: sum(slept), slept.append, lambda: 0)


class Subject(abc.ABC):
    """A tenancy with other people's objects, and the inventory of a cluster that is not built yet."""

    # "absent", and also "null" if the cloud's SDK passes the difference on.
    forms: tuple[str, ...]
    # Matches the values that differ each time an object is created, such as IDs and public addresses.
    generated: re.Pattern
    # The cases in which the response is one that the cloud also sends for an object that really has no such value.
    # No reader can tell the two apart, so the result may differ from that of a clean run, but has to be harmless.
    ambiguous: tuple[str, ...] = ()

    def __init__(self, site):
        self.site, self.cloud = site, site.cloud

    @abc.abstractmethod
    def tapped(self, tap):
        """Return a context manager in which the modules' responses pass `tap.edit`, and their reads reach the tap.

        The tenancy's own calls, such as those of `snapshot` and `claim`, must bypass the tap.
        """

    @abc.abstractmethod
    def remember(self):
        """Return a function that restores the cloud's present state, as often as it is called."""

    def forms_of(self, _path):
        """Return the forms in which a field can be missing."""
        return self.forms

    def play(self, stage):
        """Run the steps of a stage, and return their Outcome."""
        return self.site.teardown() if stage == "teardown" else self.site.run(claims=stage == "first run")


class Result(NamedTuple):
    """The names of the cases that gave the right result and of those that were refused, and a text for each failure."""

    right: list[str]
    refused: list[str]
    failures: list[str]

    def __str__(self):
        counts = f"{len(self.right)} right, {len(self.refused)} refused, {len(self.failures)} failed"
        return "\n".join([counts, *self.failures])


def sweep(subject, stage, picks):
    """Try every omission in one of STAGES, or `picks` of them that a fixed seed draws, and return the Result."""
    if stage != "first run":
        subject.play("first run")
    trial = _Trial(subject, stage)
    cases = [Omission(call, path, form) for call, path in sorted(trial.read) for form in subject.forms_of(path)]
    assert cases, "the tap has recorded no field"
    if pattern := os.environ.get("CLOUDVIP_SWEEP"):
        cases = [case for case in cases if re.search(pattern, str(case))]
    elif picks:
        cases = random.Random(0).sample(cases, min(picks, len(cases)))
    result = Result([], [], [])
    for case in cases:
        try:
            (result.refused if trial.is_refused(case) else result.right).append(str(case))
        except _WrongError as wrong:
            result.failures.append(f"{case}: {wrong}")
        except Exception:
            result.failures.append(f"{case}: {traceback.format_exc(limit=-3)}")
    return result


class _WrongError(Exception):
    pass


class _Trial:
    """A stage's clean run, with which each run without a field is compared."""

    def __init__(self, subject, stage):
        self.subject, self.stage, self.cloud = subject, stage, subject.cloud
        self.restore, self.memory = subject.remember(), copy.deepcopy(self.cloud.memory)
        self.before = self.cloud.snapshot()
        self.known = {found[0] for found in subject.generated.finditer(repr(self.before))}
        tap = Tap()
        self.changes = self._play(tap).changes
        self.read, self.clean = tap.read, self.cloud.snapshot()

    def _play(self, tap):
        with self.subject.tapped(tap):
            return self.subject.play(self.stage)

    def is_refused(self, omission):
        """Run without a field. Raises _WrongError unless the result is right, or the refusal is clear and harmless."""
        self.restore()
        self.cloud.memory = copy.deepcopy(self.memory)
        try:
            changes = self._play(Tap(omission)).changes
        except RefusalError as refusal:
            after = self._harmless()
            if str(omission) in self.subject.ambiguous:
                return True
            named = re.findall(rf"response to {re.escape(omission.call)} has no ([\w.:-]+(?: or \w+)*)", str(refusal))
            if not any(omission.path[-1] in re.split(r"\.| or ", field) for field in named):
                raise _WrongError(f"the refusal does not name the call and the field: {refusal}") from None
            if after != self.before:
                self._play(Tap())
                self._expect_clean("after the refusal and a clean run")
            return True
        if str(omission) in self.subject.ambiguous:
            self._harmless()
            return False
        self._expect_clean("after the run")
        if changes and not self.changes:
            raise _WrongError(f"reports changes: {changes}")
        return False

    def _harmless(self):
        """Return a snapshot. Raises if an object that the clean run keeps was changed or deleted, or is duplicated."""
        now = self.cloud.snapshot()
        if deleted := [key for key in self.before if key in self.clean and key not in now]:
            raise _WrongError(f"deleted {deleted}")
        if changed := [key for key, thing in self.before.items() if self.clean.get(key) == thing != now[key]]:
            raise _WrongError(f"changed {[(self.before[key], now[key]) for key in changed]}")
        if surplus := _kinds(now) - (_kinds(self.before) | _kinds(self.clean)):
            raise _WrongError(f"made a second copy: {dict(surplus)}")
        return now

    def _expect_clean(self, when):
        now, clean = (Counter(map(self._text, each.items())) for each in (self._harmless(), self.clean))
        if now != clean:
            raise _WrongError(f"{when}, the cloud has {list(now - clean)} instead of {list(clean - now)}")

    def _text(self, value):
        """Return a form of a value that depends neither on order nor on the IDs of new objects."""
        if isinstance(value, Mapping):
            value = [f"{key}={self._text(each)}" for key, each in value.items()]
        if isinstance(value, (list, tuple, set, frozenset)):
            return f"[{', '.join(sorted(map(self._text, value)))}]"
        return self.subject.generated.sub(lambda found: found[0] if found[0] in self.known else "NEW", str(value))


def _kinds(snapshot):
    return Counter(thing.kind for thing in snapshot.values())

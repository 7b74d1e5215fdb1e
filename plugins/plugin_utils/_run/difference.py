# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Compare the model that the nodes have applied with the model that the inventory wants.

The list of a run's changes, the guard against omissions and the guard of vips.yml all read this difference.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import Any, NamedTuple, cast

from .._base.losses import LossKind
from .._base.types import Model
from .._model.applied import applied_form
from .entries import IMPLIED, LOSSES, Kind, ModelEntry, entries_of


class Change(NamedTuple):
    """An entry that is added (`before` is None) or removed (`after` is None), or whose `key` gets another value."""

    before: ModelEntry | None
    after: ModelEntry | None
    key: str = ""

    @property
    def entry(self) -> ModelEntry:
        """The wanted entry, or else the removed one."""
        return cast("ModelEntry", self.after or self.before)

    @property
    def old(self) -> object:
        """The applied value of the key."""
        return self.before.values[self.key] if self.before else None

    @property
    def new(self) -> object:
        """The wanted value of the key."""
        return self.entry.values[self.key]

    @property
    def loss(self) -> LossKind:
        """What the change would cost if nobody had meant it."""
        if self.key:
            return LOSSES[self.entry.kind][self.key]
        return LossKind.HARMLESS if self.after else LossKind.SERVICE


Pair = tuple[ModelEntry, ModelEntry]
# The values by which an entry is recognised after its identity has changed, in the order in which they are tried.
_OTHER_IDENTITIES: dict[Kind, tuple[Callable[[ModelEntry], Hashable], ...]] = {
    Kind.NETWORK: (
        lambda entry: (entry.values["name"], entry.values["destination"]),
        lambda entry: entry.values["name"],
    ),
    # An OCF agent has no unit. With the same options, it is the same service under a new name.
    Kind.SERVICE: (lambda entry: repr([entry.values.get(key) for key in ("unit", "agent", "options")]),),
}


def difference(applied: Model | None, wanted: Model) -> list[Change]:
    """Return the changes from an applied model, or from no cluster, to the wanted model.

    Removals come first, then the changes that could take service away or open something, and additions last.
    """
    old = entries_of(applied) if applied else []
    new = _wanted_entries(wanted)
    changes: list[Change] = []
    for kind in Kind:
        changes += _changes([each for each in old if each.kind is kind], [each for each in new if each.kind is kind])
    return sorted(changes, key=_rank)


def kept_services(applied: Model, wanted: Model) -> dict[str, str]:
    """Return the applied name of each service that stays, by its wanted name."""
    old = [entry for entry in entries_of(applied) if entry.kind is Kind.SERVICE and "name" in entry.values]
    new = [entry for entry in _wanted_entries(wanted) if entry.kind is Kind.SERVICE]
    return {after.name: before.name for before, after in _pairs(old, new)}


def _wanted_entries(model: Model) -> list[ModelEntry]:
    new_pods: Model = {
        "unattached": model.get("unattached", []),
        "unattached_subnets": model.get("unattached_subnets", []),
    }
    return entries_of({**applied_form(model), **new_pods})


def _rank(change: Change) -> int:
    if not change.key:
        return 3 if change.after else 0
    return 2 if change.loss is LossKind.HARMLESS else 1


def _changes(old: list[ModelEntry], new: list[ModelEntry]) -> Iterator[Change]:
    """Yield the changes between the entries of one kind."""
    pairs = _pairs(old, new)
    for before, after in pairs:
        yield from _changed_values(before, after)
    for before in _unpaired(old, [pair[0] for pair in pairs]):
        if before.kind not in IMPLIED:
            yield Change(before, None)
    for after in _unpaired(new, [pair[1] for pair in pairs]):
        if after.kind not in IMPLIED:
            yield Change(None, after)
        elif after.kind is not Kind.NODE or not old:
            yield from _changed_values(after._replace(values=dict(IMPLIED[after.kind])), after)


def _changed_values(before: ModelEntry, after: ModelEntry) -> Iterator[Change]:
    if before.values == after.values:
        return
    for key, value in after.values.items():
        if key in before.values and not _is_same(key, before.values[key], value):
            yield Change(before, after, key)


def _is_same(key: str, old: object, new: object) -> bool:
    if not (isinstance(old, list) and isinstance(new, list)):
        return old == new or (not old and not new and not isinstance(old, bool) and not isinstance(new, bool))
    if key == "order":
        return [name for name in old if name in new] == [name for name in new if name in old]
    return by_content(old).keys() == by_content(new).keys()


def by_content(items: Sequence[Any]) -> dict[str, Any]:
    """Return the items of a list by a text that identifies each, so that two long lists can be compared quickly."""
    return {repr(sorted(item.items()) if isinstance(item, Mapping) else item): item for item in items}


def _pairs(old: list[ModelEntry], new: list[ModelEntry]) -> list[Pair]:
    """Return each applied entry with the wanted entry that it becomes."""
    if not old or not new:
        return []
    kind = old[0].kind
    pairs: list[Pair] = []
    for identify in (_identity, *_OTHER_IDENTITIES.get(kind, ())):
        pairs += _unique_matches(_unpaired(old, [p[0] for p in pairs]), _unpaired(new, [p[1] for p in pairs]), identify)
    if kind is Kind.NETWORK:
        pairs += _overlapping(old, new, pairs)
    return pairs


def _identity(entry: ModelEntry) -> Hashable:
    return entry.identity


def _unpaired(entries: Sequence[ModelEntry], paired: Sequence[ModelEntry]) -> list[ModelEntry]:
    taken = {entry.identity for entry in paired}
    return [entry for entry in entries if entry.identity not in taken]


def _unique_matches(
    old: list[ModelEntry], new: list[ModelEntry], identify: Callable[[ModelEntry], Hashable]
) -> list[Pair]:
    sides: defaultdict[Hashable, tuple[list[ModelEntry], list[ModelEntry]]] = defaultdict(lambda: ([], []))
    for side, entries in enumerate((old, new)):
        for entry in entries:
            sides[identify(entry)][side].append(entry)
    return [(before[0], after[0]) for before, after in sides.values() if len(before) == len(after) == 1]


def _overlapping(old: list[ModelEntry], new: list[ModelEntry], pairs: list[Pair]) -> list[Pair]:
    """Return the further pairs of networks that share hosts, because a network is split, merged, moved or renamed."""
    settled = [pair for pair in pairs if pair[0].identity == pair[1].identity]
    known = {(before.identity, after.identity) for before, after in pairs}
    changed = [(entry, _hosts(entry)) for entry in _unpaired(old, [pair[0] for pair in settled])]
    if not changed:
        return []
    found = []
    for after in _unpaired(new, [pair[1] for pair in settled]):
        hosts = _hosts(after)
        found += [(before, after) for before, had in changed if had.overlaps(hosts)]
    return [pair for pair in found if (pair[0].identity, pair[1].identity) not in known]


class _Hosts(NamedTuple):
    """The hosts of a network: their own addresses behind a VIP, and the addresses by which the routers know them."""

    vip: str
    own: range
    known_as: range

    def overlaps(self, other: _Hosts) -> bool:
        return _intersect(self.known_as, other.known_as) or (self.vip == other.vip and _intersect(self.own, other.own))


def _hosts(network: ModelEntry) -> _Hosts:
    values = network.values
    return _Hosts(
        values["VIP"], _numbers(values["destination"]), _numbers(values["mapped_to"] or values["destination"])
    )


def _numbers(text: str) -> range:
    network = IPv4Network(text)
    return range(int(network.network_address), int(network.broadcast_address) + 1)


def _intersect(one: range, other: range) -> bool:
    return one.start < other.stop and other.start < one.stop

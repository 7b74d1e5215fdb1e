# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate inventory values, and collect the error messages in one uniform format."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ...module_utils._secrets.masking import masked, masked_key, may_be_secret
from .values import format_value, one_of, parse_collection, quoted, text

# These names become part of cluster resource ids (NCName) and of file names in /run.
NAME = re.compile(r"[a-z][a-z0-9-]{0,31}")
NAME_EXPECTED = "a lower-case letter, then up to 31 lower-case letters, digits or '-'"
PLACEHOLDER = re.compile(r"(?<![a-z])(change|replace)[_-]?me(?![a-z])|^<[^<>]+>$", re.IGNORECASE)
# Ansible reads a byte that is not UTF-8 as one of these surrogates. JSON also has them as the second of a pair.
_UNDECODED_BYTE = re.compile(r"(?<![\ud800-\udbff])[\udc80-\udcff]")
_UTF_8 = "a text in UTF-8. Convert the file that it comes from, such as with `iconv -f latin1 -t utf-8`"
# Matches the `repr` of any value in which `check_texts` could find a problem.
_MAY_HAVE_BAD_TEXT = re.compile(r"(?:ge|ce)[_-]?me|<|\\udc", re.IGNORECASE)

# The maximum number of entries in each list of a cluster. See docs/inventory.md, 'Limits'.
MAX_ENTRIES = {
    "cloudvip_vips": 1000,
    "cloudvip_pods": 256,
    "cloudvip_services": 64,
    "cloudvip_checks": 32,
    "cloudvip_notify": 32,
    "routes": 1000,
    "networks": 2500,
    **dict.fromkeys(("ports", "inbound", "outbound"), 120),
}

# The optional keys whose default exposes a network, with their values. Any other key gets its default if it is null, as
# Terraform writes an optional attribute.
_NEVER_EMPTY = {
    "isolated": "true or false",
    "mapped_to": "the network by which everybody else knows this one",
    **dict.fromkeys(("inbound", "outbound"), "a list of connections, such as [{port: 443}]; [] for none, or all"),
}

# The entries of an inventory list, each as (label for error messages, value).
Entries = list[tuple[str, Any]]


class Problems:
    """Collects validation errors, so that the user sees all of them in one run."""

    def __init__(self) -> None:
        self.messages: list[str] = []

    def add(self, variable: str, value: object, expectation: str) -> None:
        """Add the error "VARIABLE = VALUE: expected EXPECTATION", with secrets in the value masked."""
        value = masked(variable, value)
        self.add_message(
            f"{variable} {'is not set' if value is None else f'= {format_value(value)}'}: expected {expectation}"
        )

    def add_message(self, message: str) -> None:
        """Add a free-form error message, unless it is already in the list."""
        # A label may contain a name that is not UTF-8.
        message = message.encode("utf-8", "backslashreplace").decode("utf-8")
        if message not in self.messages:
            self.messages.append(message)


class RefusalError(ValueError):
    """An expected error. It fails the task or the filter with its message, and without a traceback."""


class ModelError(RefusalError):
    """The inventory is invalid. The message lists every problem, one per line."""

    def __init__(self, problems: Sequence[str]) -> None:
        self.problems = list(problems)
        count = f"{len(self.problems)} problem" + ("s" if len(self.problems) > 1 else "")
        super().__init__("\n".join([f"{count} in the inventory, nothing was touched:", *(f"- {p}" for p in problems)]))


def suggest(word: object, known: Iterable[str]) -> str:
    """Return " (did you mean 'X'?)" for the known word that is closest to `word`, or an empty string."""
    return "".join(f" (did you mean '{close}'?)" for close in _close(word, known))


def _close(word: object, known: Iterable[str]) -> list[str]:
    return difflib.get_close_matches(str(word).lower().replace("-", "_"), list(known), n=1)


def expected_choice(value: object, choices: Collection[str]) -> str:
    """Return "a or b" for an error message, with a suggestion if `value` is close to one of the choices."""
    return f"{' or '.join(choices)}{suggest(value, choices)}"


def read_choice(variable: str, value: object, choices: Collection[str], problems: Problems) -> str | None:
    """Return the choice that matches `value`, ignoring case. Otherwise add a problem and return None."""
    choice = one_of(value, choices)
    if choice is None:
        problems.add(variable, value, expected_choice(value, choices))
    return choice


def read_name(variable: str, value: object, problems: Problems) -> str | None:
    """Return `value` in lower case if it is a valid name (see `NAME`). Otherwise add a problem and return None."""
    name = read_text(variable, value, problems)
    if name is None or NAME.fullmatch(name.lower()):
        return name and name.lower()
    possible = re.sub(r"[^a-z0-9]+", "-", name.lower()).strip("-")
    note = f"; write {variable.rpartition('.')[2]}: {possible}" if NAME.fullmatch(possible) else ""
    problems.add(variable, value, f"{NAME_EXPECTED}{note}")
    return None


def read_text(variable: str, value: object, problems: Problems) -> str | None:
    """Return `value` as a string. Add a problem and return None if it is empty, or `text` cannot convert it."""
    read = text(value)
    if read:
        return read
    changed = read is None and not isinstance(value, (Mapping, list))
    example = f"in quotes, such as {variable.rpartition('.')[2]}: {quoted(value)}" if changed else "that is not empty"
    problems.add(variable, value, f"a text {example}")
    return None


def read_entries(variable: str, value: object, keys: Iterable[str], expectation: str, problems: Problems) -> Entries:
    """Return the entries of an inventory list, each with its label for error messages.

    The user may also write a mapping by name, or one entry without a list. A list that is too long adds a problem and
    returns no entries.
    """
    value = parse_collection(value)
    if isinstance(value, (list, Mapping)) and (found := length_problems(variable, len(value))):
        problems.add_message(*found)
        return []
    # Before ansible-core 2.19, a template turns null into an empty string.
    if value in (None, ""):
        return []
    if isinstance(value, list):
        return [(f"{variable}[{index}]", entry) for index, entry in enumerate(value)]
    if not isinstance(value, Mapping):
        note = "; this is a text, with a mistake in its quotes, commas or brackets" if str(value)[:1] in "[{" else ""
        problems.add(variable, value, f"{expectation}{note}")
        return []
    if any(key in keys and not isinstance(part, Mapping) for key, part in value.items()):
        return [(variable, value)]
    return [
        (
            f"{variable}.{masked_key(variable, name)}",
            {"name": name, **entry} if isinstance(entry, Mapping) and "name" in keys else entry,
        )
        for name, entry in value.items()
    ]


def length_problems(variable: str, count: int) -> list[str]:
    """Return an error message in a list if `count` exceeds the variable's limit in `MAX_ENTRIES`, otherwise []."""
    limit = MAX_ENTRIES.get(variable.rpartition(".")[2], count)
    return [f"{variable} has {count} entries: expected at most {limit}"] if count > limit else []


def check_texts(values: object, problems: Problems, path: str = "") -> None:
    """Add a problem for each text, at any depth of `values`, that is not UTF-8 or is a placeholder like CHANGE_ME."""
    if isinstance(values, Mapping):
        for key, value in values.items():
            if _UNDECODED_BYTE.search(str(key)):
                problems.add_message(f"{path} has the key {format_value(masked_key(path, key))}: expected {_UTF_8}")
            check_texts(value, problems, f"{path}.{masked_key(path, key)}" if path else str(key))
    elif isinstance(values, (list, tuple)):
        for index, value in enumerate(values):
            check_texts(value, problems, f"{path}[{index}]")
    elif isinstance(values, str) and _UNDECODED_BYTE.search(values):
        problems.add(path, values, _UTF_8)
    elif isinstance(values, str) and PLACEHOLDER.search(values):
        problems.add(path, values, "a value of your own in place of the example's placeholder")


def check_keys(
    entry: Mapping[Any, Any], label: str, keys: Sequence[str], required: Mapping[str, str], problems: Problems
) -> None:
    """Add a problem for each unknown key and each missing required key of an entry.

    :param required: required key -> the expected value, for messages
    """
    suggested = set()
    for key in entry:
        if key not in keys:
            suggested.update(_close(key, keys))
            known = suggest(key, keys) or f"; known are {', '.join(keys)}"
            name = f"{label}.{masked_key(label, key)}"
            harmless = not may_be_secret(label) or (_close(key, keys) and isinstance(entry[key], int))
            value = f" = {format_value(masked(name, entry[key]))}" if harmless else ""
            problems.add_message(f"{name}{value}: there is no such key{known}")
    for key, expectation in required.items():
        if entry.get(key) is None and key not in suggested:
            problems.add(f"{label}.{key}", None, expectation)


def checked_entry(
    entry: Mapping[Any, Any], label: str, keys: Sequence[str], required: Mapping[str, str], problems: Problems
) -> tuple[str, dict[str, Any]]:
    """Check an entry's keys, and return its label extended by its name, and its values that remain to be validated.

    Unknown keys, null values, placeholders and texts that are not UTF-8 are left out.
    """
    if label.endswith("]") and text(entry.get("name")):
        label = f"{label} ({masked_key(label, entry['name'])})"
    check_keys(entry, label, keys, required, problems)
    for key in (key for key, value in entry.items() if key in keys and key in _NEVER_EMPTY and value is None):
        problems.add_message(f"{label}.{key} is empty: expected {_NEVER_EMPTY[key]}")
    given = {key: value for key, value in entry.items() if key in keys and value is not None}
    # Searching thousands of networks value by value is slow.
    if not _MAY_HAVE_BAD_TEXT.search(repr(given)):
        return label, given
    for key in list(given):
        known = len(problems.messages)
        check_texts(given[key], problems, f"{label}.{key}")
        # Report a placeholder only once, and not also as a bad address.
        if len(problems.messages) > known:
            del given[key]
    return label, given


def renamed_cluster(wanted: str, name: str) -> str:
    """Return the refusal of the name `wanted` for a cluster that was built as `name`."""
    return (
        f"cloudvip_cluster = '{wanted}': expected '{name}', the name under which these nodes' cluster was built, and "
        f"which cannot change. To keep the cluster, write `cloudvip_cluster: {name}` into the group_vars of its "
        "inventory group, and remove any value that outranks that one. For the new name, do the same, run "
        "teardown.yml, which ends the service, and build the cluster again without that line"
    )

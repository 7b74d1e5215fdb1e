# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Parse inventory values leniently, whether they come from YAML, INI or the command line.

The parsers return None for a value that is invalid or ambiguous.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Mapping
from datetime import date, datetime
from typing import Any

import yaml
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.filter.core import to_nice_json

# All kinds of spaces, and the invisible characters that people copy from web pages and word processors.
_INVISIBLE = r"[\s\u200b-\u200f\u2060\ufeff]+"
_AROUND = re.compile(rf"\A{_INVISIBLE}|{_INVISIBLE}\Z")


def strip_strings(value: object) -> Any:
    """Strip whitespace and invisible characters from both ends of every string in a nested value."""
    # An inventory may have a hundred thousand values, and the pattern is slow.
    if isinstance(value, str) and value.isascii():
        return str(value).strip()
    # Before ansible-core 2.19, a vault-encrypted value is not a `str` until it is converted.
    if isinstance(value, str) or getattr(value, "__ENCRYPTED__", False):
        return _AROUND.sub("", str(value))
    if isinstance(value, Mapping):
        return {strip_strings(key): strip_strings(part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [strip_strings(part) for part in value]
    return value


def parse_collection(value: object) -> Any:
    """Return a value after `strip_strings`. A string that contains a YAML or JSON list or mapping is parsed.

    INI inventories and ``-e name=value`` pass a list or mapping as a string, unless it is a Python literal.
    """
    value = strip_strings(value)
    if not isinstance(value, str):
        return value
    try:
        read = strip_strings(yaml.safe_load(value))
    # PyYAML raises many error types for a value that does not fit its tag, and an anchor may be recursive.
    except (yaml.YAMLError, ValueError, LookupError, AttributeError, RecursionError):
        return value
    return read if isinstance(read, (list, dict)) else value


def text(value: object) -> str | None:
    """Return a string, integer or date as a string. Return None if YAML's parsing has lost the original spelling.

    That happens to ``yes``, ``1.10`` and timestamps, for example.
    """
    if isinstance(value, str):
        return value
    if (isinstance(value, int) and not isinstance(value, bool)) or (
        isinstance(value, date) and not isinstance(value, datetime)
    ):
        return str(value)
    return None


def command_text(value: object) -> str | None:
    """Return a command as one text, also if it is a list of a program and its arguments. None if it is neither."""
    if not isinstance(value, list):
        return value if isinstance(value, str) else None
    words = [word for word in map(text, value) if word is not None]
    return shlex.join(words) if len(words) == len(value) else None


def parse_int(value: object, low: int, high: int) -> int | None:
    """Return a number or numeric string as an integer from `low` to `high`, or None if it is not such an integer."""
    written = str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)
    # Python's `int` raises an error for a string with thousands of digits.
    if not written.isdecimal() or len(written) > 100 or not low <= int(written) <= high:
        return None
    return int(written)


def switch(value: object) -> bool | None:
    """Return the value as a boolean by Ansible's rules (yes, on, 1, ...), or None if it is not a boolean."""
    try:
        return bool(boolean(value))
    except TypeError:
        return None


def one_of(value: object, known: Iterable[str]) -> str | None:
    """Return the word in `known` that equals the value, ignoring case, or None."""
    words = {word.lower(): word for word in known}
    return words.get(value.lower()) if isinstance(value, str) else None


def match_node(value: object, nodes: Iterable[str]) -> str | None:
    """Return the node whose full or short host name matches the value, ignoring case. None unless exactly one does."""
    nodes, wanted = list(nodes), text(value)
    if wanted is None or wanted in nodes:
        return wanted
    wanted = wanted.lower()
    names = {name: name.lower() for name in nodes}
    for found in (
        [name for name, lower in names.items() if lower == wanted],
        [name for name, lower in names.items() if lower.startswith(f"{wanted}.") or wanted.startswith(f"{lower}.")],
    ):
        if len(found) == 1:
            return found[0]
    return None


def format_value(value: object) -> str:
    """Format a value for an error message, in the YAML syntax of an inventory."""
    if value is None or isinstance(value, bool):
        return {None: "null", True: "true", False: "false"}[value]
    if isinstance(value, str):
        return repr(str(value))
    if isinstance(value, Mapping):
        return f"{{{', '.join(f'{key}: {format_value(part)}' for key, part in value.items())}}}"
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(format_value, value))}]"
    return str(value)


def nice_json(value: object) -> str:
    """Return a value as indented JSON. It may have Ansible's own types, such as a secret from a vault."""
    return str(to_nice_json(value))


def quoted(value: object) -> str:
    """Format a value in quotes, to show the user how to keep YAML from parsing it as another type."""
    if value is None:
        return repr("")
    return repr(str(value) if text(value) else format_value(value))

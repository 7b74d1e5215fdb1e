# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Read a value however a person has written it: in YAML, in INI, on the command line or with spaces around it.

A function returns None if a value has no meaning of the wanted kind, or several.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from datetime import date, datetime
from typing import Any

import yaml
from ansible.module_utils.parsing.convert_bool import boolean

# All kinds of spaces, and the invisible characters that people copy from web pages and word processors.
_INVISIBLE = r"[\s\u200b-\u200f\u2060\ufeff]+"
_AROUND = re.compile(rf"\A{_INVISIBLE}|{_INVISIBLE}\Z")


def tidy(value: object) -> Any:
    """Return the value without spaces and invisible characters around its texts, at any depth."""
    # Before ansible-core 2.19, a value from a vault is no text yet.
    if isinstance(value, str) or getattr(value, "__ENCRYPTED__", False):
        return _AROUND.sub("", str(value))
    if isinstance(value, Mapping):
        return {tidy(key): tidy(part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [tidy(part) for part in value]
    return value


def structure(value: object) -> Any:
    """Return a list or mapping, tidied, even if it is written as text. Return other values as they are.

    INI inventories and ``-e name=value`` turn it into text unless it is written as in Python. YAML can read JSON too.
    """
    value = tidy(value)
    if not isinstance(value, str):
        return value
    try:
        read = tidy(yaml.safe_load(value))
    # PyYAML has errors of many types for a value that does not fit its tag, and an anchor may contain itself.
    except (yaml.YAMLError, ValueError, LookupError, AttributeError, RecursionError):
        return value
    return read if isinstance(read, (list, dict)) else value


def text(value: object) -> str | None:
    """Return the text that the user means, or None if YAML has changed it and the original is unknown.

    YAML changes ``yes``, ``1.10`` and times of the day.
    """
    if isinstance(value, str):
        return value
    if (isinstance(value, int) and not isinstance(value, bool)) or (
        isinstance(value, date) and not isinstance(value, datetime)
    ):
        return str(value)
    return None


def whole(value: object, low: int, high: int) -> int | None:
    """Return the value as a number, or None if it is none or out of bounds. Templates turn numbers into text."""
    written = str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)
    # Python refuses to read a number with thousands of digits.
    if not written.isdecimal() or len(written) > 100 or not low <= int(written) <= high:
        return None
    return int(written)


def switch(value: object) -> bool | None:
    """Return the value as a boolean. Accepts all words that Ansible knows."""
    try:
        return bool(boolean(value))
    except TypeError:
        return None


def one_of(value: object, known: Iterable[str]) -> str | None:
    """Return the known word that the value means, in any case."""
    words = {word.lower(): word for word in known}
    return words.get(value.lower()) if isinstance(value, str) else None


def node(value: object, nodes: Iterable[str]) -> str | None:
    """Return the node that the value means by its full or short name, in any case."""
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


def shown(value: object) -> str:
    """Return the value as a person would write it in an inventory."""
    if value is None or isinstance(value, bool):
        return {None: "null", True: "true", False: "false"}[value]
    if isinstance(value, str):
        return repr(str(value))
    if isinstance(value, Mapping):
        return f"{{{', '.join(f'{key}: {shown(part)}' for key, part in value.items())}}}"
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(shown, value))}]"
    return str(value)


def quoted(value: object) -> str:
    """Return the value in quotes that keep YAML from changing it."""
    return repr("" if value is None else str(value) if text(value) else shown(value))

# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Find the secrets among a host's variables, so that `redact` can mask them in free text."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping

from ..module_utils._redaction import SECRET_NAME
from ..module_utils._secrets import masked, may_be_secret

# Ansible's short names for passwords, and the keys and passwords of the engines.
_MORE_NAMES = re.compile(r"_(pass|authkey)$")
# A message may quote a single argument of a command, or a single part of a URL.
_SEPARATORS = re.compile(r"""[\s/?#&=:@'"]+""")
# Shorter parts are mostly option names and ordinary words.
_SHORTEST_PART = 6


def secret_values(variables: Mapping[str, object]) -> set[str]:
    """Return the texts that a refusal would hide, whole and in parts."""
    found: set[str] = set()
    for name in variables:
        if SECRET_NAME.search(name) or _MORE_NAMES.search(name) or may_be_secret(name):
            # Reading a variable evaluates the user's template, which may raise anything. Such a variable has no value.
            with contextlib.suppress(Exception):
                found.update(_hidden("password" if _MORE_NAMES.search(name) else name, variables[name]))
    return found


def _hidden(path: str, value: object) -> Iterator[str]:
    if isinstance(value, Mapping):
        for key, part in value.items():
            yield from _hidden(f"{path}.{key}", part)
    elif isinstance(value, (list, tuple)):
        for index, part in enumerate(value):
            yield from _hidden(f"{path}[{index}]", part)
    elif (shown := masked(path, value)) != value:
        parts = _SEPARATORS.split(str(value))
        yield str(value)
        yield from (part for part in parts if len(part) >= _SHORTEST_PART and part not in str(shown))

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Replace the IDs in a message with descriptions by which the user knows the objects."""

from __future__ import annotations

import re
from collections.abc import Mapping

# Commands and parentheses need the bare ID, so they match as a whole. A description brings its own kind.
_WORD = re.compile(r"`[^`]*`|\([^()]*\)|(?:(?:the )?(?:VNIC|port|instance) )?(\w(?:[\w.:-]*\w)?)")


def described(kind: str, key: str, name: str | None = None, address: str | None = None) -> str:
    """Return a description such as "the VNIC 'vr2' with 192.0.2.4 (ID)", as far as the name and address are known."""
    details = " with ".join(filter(None, (name and repr(name), address)))
    return f"the {kind} {details} ({key})" if details else f"the {kind} {key}"


def with_names(text: str, names: Mapping[str, str]) -> str:
    """Return `text` with the description from `names` in place of each ID."""
    return _WORD.sub(lambda found: names.get(found[1], found[0]), text)

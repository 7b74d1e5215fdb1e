# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Render the sections of a bug report as text, with secrets redacted, addresses replaced and the size limited."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from itertools import accumulate, takewhile
from typing import NamedTuple

from ...module_utils._secrets.redaction import HIDDEN, redact
from .pseudonyms import Pseudonyms

# Size limits, in characters.
LARGEST_REPORT = 4_000_000
_LARGEST_SECTION = 100_000
_LONGEST_LINE = 2000
_CONTROL_CHARACTERS = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff]")

_SECRETS = (
    f"Secrets are left out or masked as {HIDDEN}. The names of hosts, clusters, VIPs and files are the real ones."
)
_KEPT = "Addresses and cloud IDs are the real ones."
_REPLACED = (
    "Addresses and cloud IDs are replaced consistently: net1.4 and net1.7 are in one /24, net2::4 is in a /64, and\n"
    "public1.9 is routed in the internet. Request IDs, IDs of up to three characters and well-known addresses stay."
)


class Section(NamedTuple):
    """A section of the bug report, before redaction."""

    title: str
    text: str


def render(heading: str, sections: Sequence[Section], secrets: Collection[str], pseudonyms: Pseudonyms | None) -> str:
    """Return the text of the report file. If `pseudonyms` is None, the real addresses and IDs are kept."""
    limit = min(_LARGEST_SECTION, LARGEST_REPORT // (len(sections) + 1))
    parts = [f"{heading}\n{_SECRETS}\n{_REPLACED if pseudonyms else _KEPT}"]
    for title, text in sections:
        # Truncate last: redaction and pseudonyms would miss a secret or an address that is cut in half.
        part = f"===== {title} =====\n{redact(text, secrets).rstrip() or '(nothing)'}"
        part = _CONTROL_CHARACTERS.sub("", part)
        parts.append(_shortened(pseudonyms.replace(part) if pseudonyms else part, limit))
    if pseudonyms and (networks := pseudonyms.wide_networks()):
        parts.append(_shortened("\n".join(["===== Wider networks =====", *networks]), limit))
    return "\n\n".join(parts) + "\n"


def _shortened(text: str, limit: int) -> str:
    """Cut the middle out of a text that exceeds `limit`. More of the end is kept, for a journal's newest lines."""
    lines = [line if len(line) <= _LONGEST_LINE else f"{line[:_LONGEST_LINE]} [cut]" for line in text.split("\n")]
    if _fitting(lines, limit) < len(lines):
        first = max(1, _fitting(lines, limit // 3))
        last = _fitting(reversed(lines), limit * 3 // 5)
        lines[first : len(lines) - last] = [f"[{len(lines) - first - last} lines left out]"]
    return "\n".join(lines)


def _fitting(lines: Iterable[str], limit: int) -> int:
    """Return how many of the first lines fit into `limit` characters."""
    return len(list(takewhile(lambda size: size <= limit, accumulate(len(line) + 1 for line in lines))))

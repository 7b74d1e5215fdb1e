# SPDX-License-Identifier: GPL-3.0-or-later
"""Hypothesis strategies for malformed input: real samples with a few edits, and random input."""

from __future__ import annotations

import copy
import re
from collections.abc import Iterator
from typing import Any

from hypothesis import strategies as st

# Characters that are special to some parser, and text that looks like a number but that Python cannot convert.
_ODD = (*"{}[]\"'\\#!=:;.,*&-/@% \t\n\0", "", "\r\n", "\n\n", "..", "0", "-1", "x", "²", "ü", "\udcff")
_PIECE = st.sampled_from(_ODD) | st.text(max_size=4) | st.sampled_from((20, 5000)).map("9".__mul__)

JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | _PIECE,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(_PIECE, inner, max_size=3),
    max_leaves=4,
)


_SPLITS = (r"\w+|\W", r"\S+|\s", r"[^\n]*\n|[^\n]+")
_PLACE = st.integers(0, 999)
# Each edit has a split pattern, a position, an operation, and the new part: a string, or the index of an existing part.
_EDITS = st.lists(
    st.tuples(st.sampled_from(_SPLITS), _PLACE, st.sampled_from(("replace", "add", "lose", "end")), _PIECE | _PLACE),
    min_size=1,
    max_size=4,
)


def _edited(text: str, edits: list[tuple[str, int, str, str | int]]) -> str:
    for split, place, how, new in edits:
        parts = re.findall(split, text) or [""]
        at, other = place % len(parts), new if isinstance(new, str) else parts[new % len(parts)]
        rest = parts[at + 1 :]
        parts[at:] = {"replace": [other, *rest], "add": [other, parts[at], *rest], "lose": rest, "end": [other]}[how]
        text = "".join(parts)
    return text


def damaged(*samples: str) -> st.SearchStrategy[str]:
    """A sample in which words or lines are replaced, added, lost or cut off; or its words in any order."""
    words = sorted({word for sample in samples for word in re.findall(r"\S+\s?", sample)})
    jumbled = st.lists(st.sampled_from([*words, *_ODD]), max_size=20).map("".join)
    return st.builds(_edited, st.sampled_from(samples), _EDITS) | jumbled


def _places(value: Any) -> Iterator[tuple[Any, Any]]:
    if isinstance(value, (dict, list)):
        for key in list(value) if isinstance(value, dict) else range(len(value)):
            yield value, key
            yield from _places(value[key])


@st.composite
def mutated(draw: st.DrawFn, sample: Any, values: st.SearchStrategy[Any] = JSON) -> Any:
    """A structure in which a few parts, or the whole, are missing or are replaced by one of the values."""
    top = [copy.deepcopy(sample)]
    for _ in range(draw(st.integers(1, 3))):
        places = list(_places(top))
        parent, key = places[draw(_PLACE) % len(places)]
        if parent is not top and draw(st.integers(0, 3)) == 3:
            del parent[key]
        elif isinstance(parent[key], str) and parent[key] and draw(st.booleans()):
            parent[key] = _edited(parent[key], draw(_EDITS))
        else:
            parent[key] = copy.deepcopy(draw(values))
    return top[0]

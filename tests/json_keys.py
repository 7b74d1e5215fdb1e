# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of a command's JSON output, to compare them with those of a released version."""

from collections.abc import Iterator


def paths(value: object, path: str = "") -> Iterator[str]:
    """Yield the dotted path of every key in a JSON value."""
    if isinstance(value, dict):
        for name, item in value.items():
            step = f"{path}.{'*' if path == 'groups' else name}".removeprefix(".")
            yield step
            yield from paths(item, step)
    elif isinstance(value, list):
        for item in value:
            yield from paths(item, f"{path}[]")

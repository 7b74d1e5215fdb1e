# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find keys that stand twice in a file. Ansible keeps the last value, and at most warns that the first one is lost."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping

import yaml

from ...module_utils._secrets.masking import masked_key

# The key, and the lines of its first and its repeated occurrence, counted from 0.
Repetition = tuple[str, int, int]

_SECTION = re.compile(r"\s*\[([^\]\s]+)\]\s*([#;].*)?")
_ASSIGNMENT = re.compile(r"\s*(\w+)\s*=")


def repeated_keys(files: Mapping[str, str], inputs: Container[str]) -> list[str]:
    """Return an error for each repeated key that costs cloudvip a value. Other people's variables are their affair.

    :param files: the text of each YAML, JSON or INI file, by its path
    :param inputs: the names of the roles' inputs
    """
    return [
        f"{path}, line {again + 1}: {key} also stands in line {first + 1}: expected it once, because only the last "
        "one counts. Merge the two, or delete one"
        for path, text in files.items()
        for key, first, again in _Search(inputs).in_text(text)
    ]


class _Search:
    """The search in one file."""

    def __init__(self, inputs: Container[str]) -> None:
        self._inputs = inputs
        # An alias leads to a node again, and may do so from within that node.
        self._seen: set[tuple[int, bool]] = set()

    def in_text(self, text: str) -> Iterator[Repetition]:
        try:
            # Only parse the structure: constructing the values would drop the repeated keys.
            tree = yaml.compose(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
        except yaml.YAMLError:
            tree = None
        return self._in_yaml(tree, "") if isinstance(tree, yaml.CollectionNode) else self._in_ini(text)

    def _is_ours(self, name: str) -> bool:
        return name.partition("_")[0] == "cloudvip" or name in self._inputs

    def _in_ini(self, text: str) -> Iterator[Repetition]:
        section = ""
        lines: dict[tuple[str, str], int] = {}
        for number, line in enumerate(text.splitlines()):
            if header := _SECTION.fullmatch(line):
                section = header[1]
            elif section.endswith(":vars") and (found := _ASSIGNMENT.match(line)):
                first = lines.setdefault((section, found[1]), number)
                if first != number and self._is_ours(found[1]):
                    yield found[1], first, number

    def _in_yaml(self, node: yaml.Node, variable: str) -> Iterator[Repetition]:
        """Yield the repetitions in a node. `variable` is the innermost of our names in whose value it lies, if any."""
        if isinstance(node, yaml.ScalarNode) or (id(node), bool(variable)) in self._seen:
            return
        self._seen.add((id(node), bool(variable)))
        if isinstance(node, yaml.SequenceNode):
            for entry in node.value:
                yield from self._in_yaml(entry, variable)
            return
        earlier: dict[str, tuple[yaml.Node, yaml.Node]] = {}
        for key, value in node.value:
            name = str(key.value)
            inner = name if self._is_ours(name) else variable
            first, lost = earlier.setdefault(name, (key, value))
            # Each `<<` merges one more mapping.
            if first is not key and name != "<<" and (inner or self._has_ours(lost)):
                yield masked_key(variable, name), first.start_mark.line, key.start_mark.line
            yield from self._in_yaml(value, inner)

    def _has_ours(self, node: yaml.Node, depth: int = 8) -> bool:
        """Return whether a part of an inventory, such as a group or its `vars`, sets one of our variables."""
        pairs = node.value if isinstance(node, yaml.MappingNode) and depth else ()
        return any(self._is_ours(str(key.value)) or self._has_ours(value, depth - 1) for key, value in pairs)

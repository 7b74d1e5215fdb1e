# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Reduce the source of the nodes' program to what Python has to run."""

from __future__ import annotations

import re
from functools import cache

_COMMENT = re.compile(r"^ *#(?! SPDX).*$", re.MULTILINE)
# The docstring of a module, below its licence.
_HEAD = re.compile(r'\A(#.*)\n"""(?:[^"]|"(?!""))*"""$', re.MULTILINE)
# The docstring of a class or a function, which may be all that there is in it.
_DOCSTRING = re.compile(r'(?<=:\n)( +)"""(?:[^"]|"(?!""))*"""$', re.MULTILINE)

# What is in the brackets of a type, which may contain more of them, four deep.
_INSIDE = r"[^][]*"
for _ in range(4):
    _INSIDE = rf"(?:[^][]|\[{_INSIDE}\])*"
_TYPE = rf': "?[\w.]+(?:\[{_INSIDE}\])?"?'
_PARAMETER = re.compile(rf"(?<=\w){_TYPE}")
_SIGNATURE = re.compile(r"^( *def \w+\()(.*?)\)(?: -> .*?)?:$", re.MULTILINE | re.DOTALL)
_VARIABLE = re.compile(rf"^( *[\w.]+){_TYPE}(?= = )", re.MULTILINE)
_RECORD = re.compile(r"^class (\w+)\(NamedTuple\):\n((?:(?: {4}pass)?\n)*)((?: {4}\w+: .*\n)+)", re.MULTILINE)
_FIELD = re.compile(rf"^ {{4}}(\w+){_TYPE}(?: = (.*))?$", re.MULTILINE)
_IMPORT = re.compile(r"^from typing import (?:\([^)]*\)|.*)$", re.MULTILINE)
# Names for types, and imports that only types need.
_ALIAS = re.compile(r"^(\w+) = (?:Callable\[|TypeVar\().*$", re.MULTILINE)
_CHECKING = re.compile(r"^if TYPE_CHECKING:\n(?: {4}.*\n)+", re.MULTILINE)


@cache
def uncommented(source: str) -> str:
    """Return Python code without lines of comments, docstrings and types. All statements stay in their lines.

    Python takes longer to load the module `typing` than a node needs to see whether it has its VIPs.
    """
    code = _COMMENT.sub("", source)
    code = _HEAD.sub(lambda found: found[1] + _blank(found), code)
    code = _SIGNATURE.sub(lambda found: f"{found[1]}{_PARAMETER.sub('', found[2])}):", code)
    code = _DOCSTRING.sub(_docstring, code)
    code = _VARIABLE.sub(r"\1", _RECORD.sub(_record, code))
    code = _ALIAS.sub(r"\1 = None", _CHECKING.sub(_blank, code))
    return _IMPORT.sub(
        lambda found: ("from collections import namedtuple" if "NamedTuple" in found[0] else "") + _blank(found), code
    )


def _blank(found: re.Match[str]) -> str:
    return "\n" * found[0].count("\n")


def _docstring(found: re.Match[str]) -> str:
    """Return what a block needs in place of its docstring: nothing if a statement follows."""
    rest = found.string[found.end() :].lstrip("\n")
    is_alone = not rest.startswith(found[1]) or rest[len(found[1])] == " "
    return (f"{found[1]}pass" if is_alone else "") + _blank(found)


def _record(found: re.Match[str]) -> str:
    """Return a class with the fields of a typed one."""
    fields = _FIELD.findall(found[3])
    names = ", ".join(name for name, _ in fields)
    body = "    __slots__ = ()"
    if any(default for _, default in fields):
        # Before Python 3.7, namedtuple() takes no default values.
        parameters = ", ".join(f"{name}={default}" if default else name for name, default in fields)
        body += f"; __new__ = lambda cls, {parameters}: tuple.__new__(cls, ({names},))"
    return f'class {found[1]}(namedtuple("{found[1]}", "{names}")):\n{found[2]}{body}' + "\n" * len(fields)

# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse shell syntax in the commands of checks, hooks and tests, which the nodes run without a shell.

The program would get the syntax as arguments. Many programs ignore those, so that a check could never fail.
"""

from __future__ import annotations

import re

from .._base.problems import Problems

_EXPANSION = r"\$(?=[\w{(?$@*#!])|`"
# One token. The group `syntax` matches what a shell would act on. Patterns count only in paths, because elsewhere they
# are mostly regular expressions or parts of URLs, which a shell passes on too.
_TOKEN = re.compile(
    rf"""(?P<syntax>[|&;<>()\n]|\\\n|{_EXPANSION}|(?<!\S)(?:\#|~(?=\w*/))|(?<=\s)/[\w./-]*[*?[])
    |\\.|'[^']*'|(?P<quoted>"(?:\\.|[^"\\])*")""",
    re.VERBOSE | re.DOTALL,
)
# Programs that pass an argument to a shell, which then expands what stands in double quotes.
_SHELL = re.compile(r"(?<![^\s/])((ba|da|k|z|s)?sh|su|runuser)\s")


def shell_syntax(command: str) -> str:
    """Return the first thing in a command that only a shell would understand, as words for a message, or ""."""
    command = command.strip()
    for token in _TOKEN.finditer(command):
        if token["syntax"]:
            return "line break" if token["syntax"].endswith("\n") else f"unquoted {token['syntax'][-1]}"
        # Digits are left out: "$1" is more often meant for awk or SQL.
        expansion = re.search(r"\$(?=[A-Za-z_{(])|`", re.sub(r"\\.", "", token["quoted"] or ""))
        if expansion and not _SHELL.search(command, 0, token.start()):
            return f"{expansion[0]} in double quotes"
    return ""


def check_no_shell(label: str, command: object, problems: Problems) -> None:
    """Add a problem if the command of the variable `label` needs a shell."""
    if isinstance(command, str) and (syntax := shell_syntax(command)):
        problems.add(
            label,
            command,
            f"no {syntax}, because no shell runs the command. To have one, write {label.rpartition('.')[2]}: "
            "/bin/sh -c 'COMMAND'. If the character is meant for the program, put its argument in single quotes",
        )

# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse shell syntax in the commands of checks, hooks and tests, which the nodes run without a shell.

The program would get the syntax as arguments. Many programs ignore those, so that a check could never fail. A special
character inside an argument is no syntax: passwords, URLs and regular expressions are full of them.
"""

from __future__ import annotations

import re

from .._base.problems import Problems

_WORD = re.compile(r"""(?:[^\s'"\\]|\\.|'[^']*'|"(?:\\.|[^"\\])*")+|\n""", re.DOTALL)
# The parts of a word in which a shell expands nothing, and those in which it only substitutes.
_LITERAL = r"\\.|'[^']*'"
_PART = re.compile(rf'{_LITERAL}|"(?P<quoted>(?:\\.|[^"\\])*)"', re.DOTALL)
_OPERATOR = re.compile(r"\A(?:\|&?|\|\||&&?|;)\Z|;\Z")
_REDIRECTION = re.compile(r"\A(?:\d?|&)[<>]")
# A variable in the middle of a word counts only with a name in capitals, as a random password rarely has one.
_SUBSTITUTION = re.compile(r"\$\(.*\)|\A(?:\$\(|`)|`.*`|\$\{\w+\}|(?<![^=])\$[A-Za-z_]|\$[A-Z_]{3,}\b")
# The characters inside an argument at which a shell would end the command, or drop the rest of the argument.
_SPECIAL = re.compile(r"[|&;<>()$`]|\A#")
# Programs that pass an argument to a shell, which then expands what stands in double quotes.
_SHELL = re.compile(r"(?:.*/)?(?:(?:ba|da|k|z|s)?sh|su|runuser)")


def check_no_shell(label: str, command: str, problems: Problems) -> None:
    """Add a problem if the command of the variable `label` needs a shell."""
    words = _WORD.findall(command.strip())
    found = _syntax_by_word(words)
    if syntax := next(filter(None, found), ""):
        remedy = _remedy(label.rpartition(".")[2], words, found)
        problems.add(label, command, f"no {syntax}, because no shell runs the command. {remedy}")


def _syntax_by_word(words: list[str]) -> list[str]:
    """Return the shell syntax in each word, as a term for a message. The term is empty for a plain argument."""
    found = []
    follows_shell = False
    for word in words:
        found.append(_syntax(word, follows_shell))
        follows_shell = follows_shell or bool(_SHELL.fullmatch(word))
    return found


def _syntax(word: str, follows_shell: bool) -> str:
    if word == "\n" or word.startswith("\\\n"):
        return "line break"
    unquoted = _unquoted(word)
    if operator := _OPERATOR.search(unquoted):
        return f"operator {operator[0]}"
    if _REDIRECTION.match(unquoted):
        return "redirection"
    if _SUBSTITUTION.search(unquoted if follows_shell else _expandable(word)):
        return "substitution with $ or `"
    return ""


def _unquoted(word: str) -> str:
    """Return a word with a dot in place of each quoted part."""
    return _PART.sub(".", word)


def _expandable(word: str) -> str:
    """Return a word with a dot in place of each part in which a shell would substitute nothing."""
    return _PART.sub(lambda part: re.sub(r"\\.", ".", part["quoted"] or "."), word)


def _remedy(key: str, words: list[str], found: list[str]) -> str:
    """Return how to write the command. A shell is advised only if it would run the command as the user means it."""
    for_program = "If the program is to get these characters, write the command as a list of its arguments."
    if words[-1] == "&":
        return f"Remove the last &: the result of a command in the background is lost. {for_program}"
    with_shell = f"write {key} as a list of three items: /bin/sh, -c, and the present text."
    fragile = [
        str(number)
        for number, word in enumerate(words)
        if not found[number] and _SPECIAL.search(_unquoted(word)) and not _closes_substitution(words, number)
    ]
    if fragile:
        quoting = f"put argument {' and '.join(fragile)} in single quotes, or the shell would act on it too"
        return f"{for_program} To have a shell, first {quoting}; then {with_shell}"
    return f"{for_program} To have a shell, {with_shell}"


def _closes_substitution(words: list[str], number: int) -> bool:
    """Return whether a word ends a command substitution that an earlier word has begun, as in `$(pidof a)`."""
    earlier = " ".join(map(_unquoted, words[:number]))
    return earlier.count("$(") > earlier.count(")") or earlier.count("`") % 2 == 1

# SPDX-License-Identifier: GPL-3.0-or-later
"""Mask the arguments of a user's command in its output. Programs repeat them in errors, and any may be a password."""

import os
import re
from typing import Sequence, Set

_SHORTEST = 4
# An option's name, a port or an IPv4 address explains a failure, and is no secret.
_HARMLESS = re.compile(r"--[a-z-]+|\d{1,5}|\d+(\.\d+){3}(:\d+)?")
# What a script prints on purpose, and not into a pipe.
_MESSAGE = re.compile(r"\b(echo|printf) [^;|&]*(?=[;&]|$)")


def _pieces(arguments: Sequence[str]) -> Set[str]:
    # An argument may be a script for a shell, which has words of its own.
    arguments = [_MESSAGE.sub("", argument) for argument in arguments]
    words = {*arguments, *(word for argument in arguments for word in re.split(r"""[\s'"=]""", argument))}
    words = {word for word in words if not _is_path(word)}
    # A short option may be joined with its value, as in -pSECRET.
    values = {word[2:] for word in words if re.match(r"-\w", word)}
    return {*words, *values, *(part for word in words for part in re.split(r"[/?&:@;,]", word) if " " not in part)}


def _is_path(word: str) -> bool:
    return word.startswith("/") and os.path.isdir("/" + word.split("/")[1]) and " " not in word


def masked(error: str, argv: Sequence[str]) -> str:
    """Return the text of a command's ProcessError with "..." in place of the command's arguments."""
    head, colon, output = error.partition(": ")
    secrets = (each for each in _pieces(argv[1:]) if len(each) >= _SHORTEST and not _HARMLESS.fullmatch(each))
    for secret in sorted(secrets, key=len, reverse=True):
        # The error has other characters than ASCII as escapes. A shell's message about a missing program stays.
        written = re.escape(secret.encode("utf-8", "replace").decode("ascii", "backslashreplace"))
        output = re.sub(rf"(?<![^\W_]){written}(?![^\W_]|: (command )?not found)", "...", output)
    return head + colon + output

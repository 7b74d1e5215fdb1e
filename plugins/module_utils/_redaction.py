# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Mask the secrets in free text, such as the message of an exception. Runs on nodes too."""

import json
import re
from typing import Iterable, Iterator, Mapping

HIDDEN = "…"
SECRET_NAME = re.compile(r"pass(w|_?phrase)|secret|credential|authoriz|api_?key|key_content|(?<!pacemaker_)token", re.I)

# A shorter secret is masked only as a whole word, because it also occurs by chance inside other words.
_DISTINCTIVE_LENGTH = 6
_NAME = r"(?:pass(?:w|_?phrase)|auth_pass|secret|api_?key|key_content|signature|token)[\w-]*"
# Group 1 of each pattern stays, and the rest of the match is masked.
_PATTERNS = (
    r"(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(?:-----END [A-Z ]*PRIVATE KEY-----|\Z)",
    r"(://)[^\s/'\"]+(?=@)",
    # The path of a web hook is its password.
    r"(://[^\s/?#'\"]+[/?#])[^\s'\"]+",
    r"(?i)(authorization['\"]?\s*[=:]\s*b?['\"]?)[^'\n]+",
    r"(?i)(\bbearer\s+)[\w.~+/=-]+",
    rf"(?i)({_NAME}['\"]?\s*[=:]\s*)(?:b?'[^']*'|b?\"[^\"]*\"|[^\s,}}]+)",
    r"()\beyJ[\w-]+\.[\w-]+\.[\w-]*",
)


def texts_in(value: object) -> Iterator[str]:
    """Yield every string in nested lists and mappings, without the keys."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, (Mapping, list, tuple)):
        for part in value.values() if isinstance(value, Mapping) else value:
            yield from texts_in(part)


def redact(text: str, secrets: Iterable[str] = ()) -> str:
    """Return the text without the given secrets, and without anything that has the usual form of a secret."""
    # An exception usually quotes a value with its special characters escaped.
    spellings = {form for secret in secrets for form in (secret, repr(str(secret))[1:-1], json.dumps(secret)[1:-1])}
    for secret in sorted(filter(str.strip, spellings), key=len, reverse=True):
        pattern = re.escape(secret)
        text = re.sub(pattern if len(secret) >= _DISTINCTIVE_LENGTH else rf"(?<!\w){pattern}(?!\w)", HIDDEN, text)
    for pattern in _PATTERNS:
        text = re.sub(pattern, rf"\1{HIDDEN}", text)
    return text

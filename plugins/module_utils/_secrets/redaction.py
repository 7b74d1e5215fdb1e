# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Mask the secrets in free text, such as the message of an exception. Runs on nodes too."""

import base64
import functools
import json
import re
from typing import Any, Collection, Iterable, Iterator, Mapping
from urllib.parse import quote

HIDDEN = "…"
SECRET_NAME = re.compile(r"pass(w|_?phrase)|secret|credential|authoriz|api_?key|key_content|(?<!pacemaker_)token", re.I)

# A shorter secret is masked only as a whole word, because it also occurs by chance inside other words.
_DISTINCTIVE_LENGTH = 6
# A secret that a program has truncated is still masked if this many of its first characters appear.
_RECOGNISABLE_LENGTH = 12
# Matches harmless text after a secret-like name. "token: 4 min old", corosync's "token: 3000" and "ExpiredToken: The
# ..." explain failures, and stay readable.
_PROSE = r"[\w-]*: (?-i:[A-Z]?[a-z]{1,12}|(?:[A-Z][a-z]+){2,}|GET|PUT|POST|\d{1,6})(?:[\s:,]|\Z)"
_NAME = (
    r"(?:pass(?:w|_?phrase)|[_-]pass\b|(?<=[a-z_])pwd|secret|(?:api|access|auth|private)[_-]?key(?![_-]?file)|key_content"
    rf"|community|(?:signature|token)(?!{_PROSE}))[\w-]{{0,40}}"
)
_VALUE = r"""(?:b?'[^'\n]*'|b?\\?"[^"\n]*"|[^\s,}]+)"""
_USUAL_PATH = r"(?:primary|leader|healthz?|readyz?|status|v\d(?:\.\d)?)(?:[\s'\"]|[:,)]\s|\Z)"
# Group 1 of each pattern stays, and the rest of the match is masked.
_PATTERNS = (
    r"(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(?:-----END [A-Z ]*PRIVATE KEY-----|\Z)",
    r"(://)[^\s/'\"]+(?=@)",
    # A URL's path is masked, because a web hook's path is its password. The well-known paths of the metadata service,
    # electors and health checks stay.
    rf"(://(?!169\.254\.169\.254/)[^\s/?#'\"]+[/?#])(?!{_USUAL_PATH})[^\s'\"]+",
    r"(?i)(authorization['\"]?\s*[=:]\s*b?['\"]?)[^'\n]+",
    r"(?i)(\bbearer\s+)[\w.~+/=-]+",
    rf"(?i)({_NAME}\\?['\"]?[ \t]*[=:][ \t]*){_VALUE}",
    # Secrets in a command-line option, in keepalived's auth_pass, and in a parameter in the CIB.
    rf"(?i)((?:--[\w-]{{0,40}}{_NAME}|\bauth_pass)[ \t]+|{_NAME}\" value=){_VALUE}",
    # Keystone's tokens, and long runs of base64 such as AWS's session tokens.
    r"()(?:\bgAAAAA[\w=-]+|(?<![\w+/-])[\w+/-]{160,}=*)",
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
    spellings = {form for secret in secrets for form in _spellings(str(secret))}
    for secret in sorted((form for form in spellings if form.strip() and form in text), key=len, reverse=True):
        pattern = re.escape(secret)
        text = re.sub(pattern if len(secret) >= _DISTINCTIVE_LENGTH else rf"(?<!\w){pattern}(?!\w)", HIDDEN, text)
    for secret in spellings:
        beginning = secret[:_RECOGNISABLE_LENGTH]
        if beginning != secret and beginning in text and not re.search(r"[\s/]", secret):
            text = re.sub(rf"{re.escape(beginning)}[\w+=-]*", HIDDEN, text)
    for encoded in set(re.findall(r"[A-Za-z0-9+/]{8,}", text)):
        # A Basic login has the password in base64, behind a user name of any length.
        decoded = base64.b64decode(encoded + "A" * (-len(encoded) % 4)).decode("utf-8", "replace")
        if any(secret in decoded for secret in spellings if len(secret) >= _DISTINCTIVE_LENGTH):
            text = re.sub(rf"{re.escape(encoded)}[A-Za-z0-9+/]*=*", HIDDEN, text)
    for pattern in _PATTERNS:
        text = re.sub(pattern, rf"\1{HIDDEN}", text)
    return text


def redact_values(value: Any, secrets: Collection[str]) -> Any:
    """Return the data of a JSON document with `redact` applied to each string, except to the keys."""
    if isinstance(value, dict):
        return {key: redact_values(part, secrets) for key, part in value.items()}
    if isinstance(value, list):
        return [redact_values(part, secrets) for part in value]
    return redact(value, secrets) if isinstance(value, str) else value


@functools.lru_cache(maxsize=None)
def _spellings(secret: str) -> Iterable[str]:
    """Return a secret's possible spellings: literal, and escaped as in Python's repr, in JSON and in URLs."""
    return secret, repr(secret)[1:-1], json.dumps(secret)[1:-1], quote(secret, safe="", errors="replace")

# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Mask the secrets in the value of an inventory variable before a message shows it.

A rejected value is malformed, so its secret may be anywhere in it. For settings that often contain secrets, a message
therefore shows only the parts that are known to be harmless. Runs on nodes too.
"""

import difflib
import re
from typing import Iterator, Mapping, Match

from .redaction import HIDDEN, SECRET_NAME

# The settings that often contain secrets. Only the `agent` of a fence device is harmless; the other settings contain
# URLs and command lines.
_DEVICE = "fence_device"
_GUARDED = (_DEVICE, "notify", "checks", "elector")
# The keys of a health check whose values are not secret. The empty key stands for a value without a key.
_PLAIN_KEYS = (
    "",
    "name",
    "type",
    "group",
    "host",
    "port",
    "url",
    "status",
    "process",
    "interval",
    "timeout",
    "fall",
    "rise",
)
# Splits a URL into scheme, login, host and the rest. The password in the login may contain any character.
_URL = re.compile(r"([A-Za-z][A-Za-z0-9+.-]*://)(.*@)?([^/?#\s]*)(.*)", re.S)
_WORD = re.compile(r"[\w. -]*")
_PROGRAM = re.compile(r"[\w./+-]+")
_OCID = re.compile(r"ocid1\.[\w.-]*")
_SERVICE = re.compile(r"\w+_services\b(?:\[\d+\])?(.*)", re.S)
_SERVICE_CHECK = re.compile(r"^\w+_services\b.*\.check\b")
_SERVICE_TEST = re.compile(r"^(\w+_services\b.*)\.test(?=(\[\d+\])*( of \S+)?$)")
_PLAIN_OF_SERVICE = (
    ".name",
    ".unit",
    ".agent",
    ".group",
    ".essential",
    ".timeouts.start",
    ".timeouts.stop",
    ".timeouts.monitor",
)
# A message may quote a single argument of a command, or a single part of a URL.
_SEPARATORS = re.compile(r"""[\s/?#&=:@'",;]+""")
# Shorter parts of a secret are not masked on their own, because they are mostly option names and ordinary words.
_SHORTEST_PART = 6
# Values too common to mask in free text: booleans, small numbers, IP addresses, option names and system paths.
_COMMON = re.compile(
    r"(?i)yes|no|on|off|true|false|\d{1,3}|\d+(\.\d+){3}(/\d+)?|--[a-z-]+"
    r"|/(bin|dev|etc|home|mnt|opt|run|sbin|srv|usr|var)/[\w./-]*"
)
# Matches a random label in a host name, which some services use as the secret of a web hook.
_RANDOM_LABEL = re.compile(r"://(?:[^/]*@)?((?=[a-z-]*\d)[\w-]{12,})\.")


def masked(variable: str, value: object) -> object:
    """Return the value with every part masked that may be a secret.

    :param variable: the name of the value, such as ``cloudvip_notify[0].url``; it may be misspelt
    """
    if value is None or isinstance(value, bool) or value == "":
        return value
    # A service's check and test follow the rules of the health checks.
    variable = _SERVICE_CHECK.sub("cloudvip_checks", _SERVICE_TEST.sub(r"\1.check.command", variable))
    if SECRET_NAME.search(re.sub(r" \(.*?\)", "", variable)):
        return HIDDEN
    if isinstance(value, Mapping):
        parts = ((masked_key(variable, key), part) for key, part in value.items())
        return {key: masked(f"{variable}.{key}", part) for key, part in parts}
    if isinstance(value, (list, tuple)):
        # In a command that is written as a list, hide every element after the program's name.
        hides = _setting(variable) and _key(variable) == "command"
        return [HIDDEN if hides and index else masked(variable, part) for index, part in enumerate(value)]
    if _setting(variable) == _DEVICE:
        return value if _key(variable) == "agent" and _PROGRAM.fullmatch(str(value)) else HIDDEN
    return _text(variable, value) if isinstance(value, str) else value


def without_secrets(variable: str, value: object) -> object:
    """Return a value masked for a public bug report. Unlike `masked`, also hide the options and checks of services."""
    service = _SERVICE.fullmatch(variable)
    if not service or not value:
        return masked(variable, value)
    key = service.group(1)
    if key in (".test", ".check") or key.startswith(".check."):
        return masked(variable, value)
    if isinstance(value, Mapping):
        return {masked_key(_DEVICE, name): without_secrets(f"{variable}.{name}", value[name]) for name in value}
    if isinstance(value, (list, tuple)):
        return [without_secrets(f"{variable}[{index}]", part) for index, part in enumerate(value)]
    return masked(variable, value) if key in _PLAIN_OF_SERVICE else HIDDEN


def secrets_in(variable: str, value: object) -> Iterator[str]:
    """Yield the texts that `without_secrets` hides, whole and in parts, so that `redact` can mask them in free text."""
    if isinstance(value, Mapping):
        for key, part in value.items():
            yield from secrets_in(f"{variable}.{key}", part)
    elif isinstance(value, (list, tuple)):
        for index, part in enumerate(value):
            yield from secrets_in(f"{variable}[{index}]", part)
    else:
        text = str(value)
        shown = str(without_secrets(variable, value))
        yield from _RANDOM_LABEL.findall(text) if _setting(variable) == "notify" else ()
        if shown == text or _COMMON.fullmatch(text):
            return
        if SECRET_NAME.search(variable) or len(text) >= _SHORTEST_PART:
            yield text
        yield from (part for part in _parts(text) if len(part) >= _SHORTEST_PART and part not in shown)


def _parts(text: str) -> Iterator[str]:
    for word in re.sub(r"-----[A-Z ]+-----", " ", text).split():
        # Plain words in the middle of a URL's path, such as /services/ or /webhooks/, are the same for all users.
        rest = re.sub(r"(?<=[^/]/)[a-z]{1,10}(?=/[^?#])", "", word) if _URL.match(word) else word
        parts = [] if _COMMON.fullmatch(word) else _SEPARATORS.split(rest)
        # A short option may be joined with its value, as in -pSECRET.
        parts += [word[2:]] if re.match(r"-\w", word) else []
        yield from (part for part in parts if not _COMMON.fullmatch(part))


def masked_key(variable: str, key: object) -> str:
    """Return a dictionary key, masked for a message.

    A key can contain a secret: YAML reads ``password:secret``, without a space after the colon, as a single key.
    """
    text = str(key)
    if _setting(variable) == _DEVICE:
        return re.sub(r"(?s)([^\w-]).+", rf"\1{HIDDEN}", text)
    if _URL.search(text):
        return _url(text, with_path=False)
    # The key may be a URL whose scheme is missing or misspelt.
    if re.search("[/?#@]", text) and _setting(variable):
        return re.sub(r"(?s)([:/?#@]).+", rf"\1{HIDDEN}", text)
    return text


def may_be_secret(variable: str) -> bool:
    """Return whether users put secrets into this variable, possibly under misspelt or unknown keys."""
    return bool(_setting(variable)) or variable.startswith("cloudvip_services")


def _setting(variable: str) -> str:
    """Return the member of _GUARDED that a variable's name matches, allowing for typos. Empty if none matches."""
    name = re.sub(r"^(cloudvip|node|vip_agent)_", "", re.split(r"[^\w]", variable, maxsplit=1)[0].lower())
    return next(iter(difflib.get_close_matches(name, _GUARDED, n=1, cutoff=0.7)), "")


def _key(variable: str) -> str:
    """Return the last key in a variable's path, such as ``url`` for ``cloudvip_notify[0].url``."""
    found = re.search(r"\.(\w+)(\[\d+\])*( of \S+)?$", variable)
    return found.group(1) if found else ""


def _text(variable: str, text: str) -> str:
    """Mask a string. In a setting that often holds secrets, show only what is known to be harmless."""
    setting = _setting(variable)
    if not setting:
        return _ordinary_text(text)
    if _URL.match(text):
        # The path of a web hook is its password.
        return _url(text, with_path=setting != "notify")
    key = _key(variable)
    is_command = key == "command" and not re.search(r"\.command\[[1-9]", variable)
    if is_command or text.startswith("/"):
        return _program_only(text)
    return text if _is_harmless(setting, key, text) else HIDDEN


def _ordinary_text(text: str) -> str:
    """Mask everything after an assignment such as `password=`, and the private parts of a URL."""
    assigned = re.search(rf"({SECRET_NAME.pattern})\w*['\"]?\s*[=:]", text, re.I)
    if assigned:
        text = text[: assigned.end()] + HIDDEN
    return _url(text, with_path=False) if _URL.search(text) else text


def _program_only(command: str) -> str:
    """Mask a command's arguments, or all of it if it does not start with the name of a program."""
    program, *arguments = command.split() or [""]
    if not _PROGRAM.fullmatch(program):
        return HIDDEN
    return f"{program} {HIDDEN}" if arguments else program


def _is_harmless(setting: str, key: str, text: str) -> bool:
    if setting == "notify":
        # YAML reads the key `on` as True.
        is_event = key in ("on", "True") and _WORD.fullmatch(text)
        return bool(is_event or _OCID.fullmatch(text))
    return key in _PLAIN_KEYS and not re.search(r"[@?=]|\s[/-]", text)


def _url(text: str, with_path: bool) -> str:
    """Return a text up to the end of its first URL, without the URL's user, password and query."""

    def replace(found: Match[str]) -> str:
        scheme, login, host, rest = found.groups()
        # An @ in the path or the query makes it unclear which part is the host, so hide everything after the scheme.
        if login and re.search(r"[/?#\s]", login):
            return scheme + HIDDEN
        kept = re.split(r"(?<=[?#\s])", rest, maxsplit=1)[0] if with_path else rest[:1]
        return f"{scheme}{f'{HIDDEN}@' if login else ''}{host}{kept}{HIDDEN if kept != rest else ''}"

    return _URL.sub(replace, text)


def without_lines(message: str) -> str:
    """Return a parser's error message about a credentials file, without the text that it quotes from the file."""
    return re.sub(r"(alias |anchor |tag |tag handle |\[line +\d+\]: |line: \d+\n)['\"].*", rf"\1{HIDDEN}", message)

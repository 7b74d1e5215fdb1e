# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Keep the arguments of checks and tests out of the model and the facts, which Ansible prints, logs and caches.

A sealed command or URL has the name of its place in the inventory instead of the part that may be secret. It has no
digest of that part, from which a short password could be guessed. Only a text on its way to a node is unsealed, from
the inventory. Runs on nodes too.
"""

import re
from typing import Any, Dict, Mapping

from .masking import masked
from .redaction import HIDDEN

SEAL = re.compile(r" #sealed-(?:check|service|test)-[a-z0-9-]+")


def shown(text: str) -> str:
    """Return a command without its arguments, or a URL without its query."""
    return str(masked("cloudvip_checks.command", SEAL.sub("", text))).replace(HIDDEN, "...")


def sealed(text: str, place: str) -> str:
    """Return a command or a URL with a seal that names its `place`, unless no part of it may be secret."""
    if SEAL.search(text) or shown(text) == text:
        return text
    return f"{shown(text)} #sealed-{place}"


def sealed_check(check: Mapping[str, Any], place: str) -> Dict[str, Any]:
    """Return a health check with its command or its URL sealed."""
    return {**check, **{key: sealed(check[key], place) for key in ("command", "url") if key in check}}


def shown_check(check: Mapping[str, Any]) -> Dict[str, Any]:
    """Return a health check without the parts that may be secret, and without a seal."""
    return {**check, **{key: shown(check[key]) for key in ("command", "url") if key in check}}

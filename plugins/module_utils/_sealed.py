# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Keep the arguments of checks and tests out of the model and the facts, which Ansible prints, logs and caches.

A sealed command or URL has a digest in place of the part that may be secret, so it still shows a change. Only a text
on its way to a node is unsealed, from the inventory. Runs on nodes too.
"""

import hashlib
import re
from typing import Any, Dict, Iterable, List, Mapping

from ._redaction import HIDDEN
from ._secrets import masked

# No valid command or URL has an unquoted " #".
SEAL = re.compile(r" #sealed-[0-9a-f]{8}\b")


def sealed(text: str) -> str:
    """Return a command without its arguments, or a URL without its query. A sealed text stays as it is."""
    shown = str(masked("cloudvip_checks.command", text))
    if shown == text or SEAL.search(text):
        return text
    return f"{shown.replace(HIDDEN, '...')} #sealed-{hashlib.sha256(text.encode()).hexdigest()[:8]}"


def sealed_checks(checks: Iterable[Mapping[str, Any]]) -> List[Dict[str, Any]]:
    """Return health checks with their commands and URLs sealed."""
    return [{**check, **{key: sealed(check[key]) for key in ("command", "url") if key in check}} for check in checks]


def sealed_site(site: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the section `site` of config.json with the services' tests sealed."""
    tests = {name: sealed(test) for name, test in site.get("tests", {}).items()}
    return {**site, **({"tests": tests} if tests else {})}

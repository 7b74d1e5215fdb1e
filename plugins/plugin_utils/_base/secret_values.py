# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the secrets among a host's variables, so that `redact` can mask them in free text."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Mapping

from ...module_utils._secrets.masking import may_be_secret, secrets_in
from ...module_utils._secrets.redaction import SECRET_NAME
from .values import parse_collection

# More names of secret variables: Ansible's `*_pass`, keys, and the usual prefix `vault_`.
_MORE_NAMES = re.compile(r"_(pass|authkey|private_key)$|^vault_")


def secret_values(variables: Mapping[str, object]) -> set[str]:
    """Return the strings among the variables' values that may be secrets, and the secret parts of those strings."""
    found: set[str] = set()
    for name in variables:
        if SECRET_NAME.search(name) or _MORE_NAMES.search(name) or may_be_secret(name):
            # Reading a variable evaluates the user's template, which may raise anything. Skip such a variable.
            with contextlib.suppress(Exception):
                value = parse_collection(variables[name]) if may_be_secret(name) else variables[name]
                found.update(secrets_in("password" if _MORE_NAMES.search(name) else name, value))
    return found

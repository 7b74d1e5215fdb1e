# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Make a cloud's SDK accept a user's own CA certificate, also with Python 3.13 and newer."""

from __future__ import annotations

import importlib


def disable_strict_x509() -> None:
    """Turn off strict X.509 checks for the rest of this process, which connects to one cloud only.

    With Python 3.13 and newer, urllib3 rejects a CA certificate without the key usage extension, such as one from
    `openssl req -x509`. curl accepts it. Signatures, host names and dates are still verified. The SDKs do not expose
    their HTTP sessions, so clear the flag inside urllib3. The AWS SDK does not set the flag.
    """
    vars(importlib.import_module("urllib3.util.ssl_"))["VERIFY_X509_STRICT"] = 0

# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Have a cloud's SDK accept the authority that a user has named, with every Python."""

from __future__ import annotations

import importlib


def accept_plain_authorities() -> None:
    """Check certificates as curl does, for the rest of this process, which talks to one cloud only.

    With Python 3.13 and newer, urllib3 refuses an authority without a key usage, which is what `openssl req -x509`
    makes. Signatures, names and dates are checked all the same. The SDKs make HTTP sessions that no caller can reach,
    so the flag is taken away where urllib3 reads it. The SDK of AWS does not set it.
    """
    vars(importlib.import_module("urllib3.util.ssl_"))["VERIFY_X509_STRICT"] = 0

# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The paths of the collection's directories."""

from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[3]
AGENT = COLLECTION / "agent"
ROLES = COLLECTION / "roles"

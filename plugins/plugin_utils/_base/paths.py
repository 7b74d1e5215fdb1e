# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The paths of the collection's directories."""

from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[3]
AGENT, ROLES = COLLECTION / "agent", COLLECTION / "roles"

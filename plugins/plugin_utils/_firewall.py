# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The filter of the role ``firewall``. Its documentation is in a file beside this one."""

from __future__ import annotations

from ..module_utils import _firewalld


def rich_rules(policy: str) -> list[str]:
    """Return the rules of a firewalld policy's file in the language of firewall-cmd."""
    return list(_firewalld.read(policy).rules)

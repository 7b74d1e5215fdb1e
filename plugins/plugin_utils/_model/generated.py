# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Combine the VIPs that a program such as Terraform has written into the inventory with the user's own.

Ansible does not merge lists: with a single variable, a list in ``group_vars`` would drop the generated VIPs.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._base.problems import Entries, Problems
from .addresses import read_address


def combine(generated: Entries, own: Entries) -> Entries:
    """Return the entries of both lists. An own entry replaces a generated one with the same name or address."""
    taken = {key for _label, entry in own for key in _identities(entry)}
    return [*((label, entry) for label, entry in generated if taken.isdisjoint(_identities(entry))), *own]


def _identities(entry: object) -> list[object]:
    if not isinstance(entry, Mapping):
        return []
    # Ignore errors here: `parse_vip` reports an invalid address.
    address, _prefix_length = read_address(entry, "", Problems())
    return [key for key in (str(entry.get("name", "")), address) if key]

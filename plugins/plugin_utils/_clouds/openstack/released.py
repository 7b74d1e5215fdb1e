# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The functions behind released filters that the plans do not need."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._peers import old_rules
from ..._engines import ENGINES
from ..._inventory.clusters import shared_addresses


def openstack_old_rules(rules: Iterable[Mapping[str, Any]], engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.openstack_security_group` that removes rules of other engines."""
    return old_rules(ENGINES[engine].traffic, rules)


def openstack_shared_addresses(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """List the addresses that two clusters of a run both want to use."""
    return shared_addresses(hosts, hostvars, "__openstack_planned", "vips")

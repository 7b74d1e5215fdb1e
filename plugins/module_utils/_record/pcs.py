# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find out which access to pcsd the role `pacemaker` has opened on a node, so that it closes only that."""

import re
from typing import Dict

from . import disk, marks
from .store import entry_of


def opened() -> Dict[str, bool]:
    """Return whether the role has set the present `password` of hacluster, and has started the `daemon` for it."""
    is_unmarked = marks.RANDOM_SALT in entry_of("watched", "/var/lib/pcsd").get("what", "")
    salt = b"" if is_unmarked else marks.SALT
    password = bool(re.search(rb"(?m)^hacluster:\$6\$" + salt, disk.content(disk.local("/etc/shadow"))))
    before = entry_of("units", "pcsd.service")
    return {"password": password, "daemon": password and not (before.get("enabled") or before.get("active"))}

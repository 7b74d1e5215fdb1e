# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of our table that no `flush ruleset` deletes, because the service that has loaded it owns it.

It goes when the service ends, and the table itself does not. So one of the two is in force through a flush, and the
other through a restart. Owners came with Linux 5.12 and nftables 0.9.9.
"""

import contextlib
import itertools
from typing import Optional, Tuple

from cloudvip.base.nftables import Nftables
from cloudvip.base.process import ProcessError
from cloudvip.base.state import Lock, State
from cloudvip.core.router import rules

# The service has this lock while the copy is loaded.
_HELD = "router-copy."
_SAVED = ("/etc/nftables.conf", "/etc/sysconfig/nftables.conf")


def is_held(state: State) -> bool:
    """Whether any process holds a copy. Raises OSError."""
    return state.is_locked(_HELD)


class Copy:
    """The copy of this process."""

    def __init__(self, state: State) -> None:
        self._state = state
        self._nftables: Optional[Nftables] = None
        self._lock: Optional[Lock] = None
        self._loaded: Optional[Tuple[str, rules.Chains]] = None

    def hold(self, chains: rules.Chains) -> None:
        """Load or replace it, if the node can. Without chains, the copy is an empty table."""
        name = _unsaved_name()
        if self._loaded == (name, chains) or not (chains or self._loaded):
            return
        with contextlib.suppress(OSError, ProcessError):
            self._nftables = self._nftables or Nftables()
            delete = f"delete table {self._loaded[0]}\n" if self._loaded else ""
            self._nftables.run(delete + rules.owned_table(name, chains))
            self._loaded = name, chains
            self._lock = self._lock or self._state.lock(_HELD)


def _unsaved_name() -> str:
    """People save all rules to a file, and nft would refuse all of that file while we own a table that it names."""
    saved = ""
    for path in _SAVED:
        with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as stream:
            saved += stream.read()
    names = (f"{rules.TABLE}_copy{number}" for number in itertools.count(1))
    return next(name for name in names if name not in saved)

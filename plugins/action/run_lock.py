# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action run_lock; its documentation is in the module of that name."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils._action import Action
from ..plugin_utils._run import background, lock


class ActionModule(Action):
    """Takes, renews or releases the lease on one node. The task loops over the nodes of a cluster."""

    # A loop goes on after a failed item, in the same process. A refused run must not take the remaining nodes.
    _has_failed = False

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Raise RefusalError if another run has the lock, or has had it since this run took it."""
        if self.check_mode or ActionModule._has_failed:
            return {}
        ActionModule._has_failed = True
        self._change(**arguments)
        ActionModule._has_failed = False
        return {}

    def _change(self, state: str, cluster: str, optional: bool, breaking: str) -> None:
        # Each task has a process of its own, whose parent is the run. The run deletes its temporary directory.
        run = os.getppid()
        names = (quote(name, safe="") for name in (f"lock-{run}-{cluster}", self._task.delegate_to))
        lease = lock.Lease(self.raw_command, lock.Run.of(run), Path(constants.DEFAULT_LOCAL_TMP, *names))

        def renew_silently() -> None:
            self.mute()
            lease.renew()

        if lease.is_taken():
            # The node's own tasks report it as unreachable, and its lease expires.
            with suppress(AnsibleConnectionFailure):
                if state == "released":
                    lease.release()
                else:
                    lease.renew()
        elif state == "taken":
            with suppress(*([AnsibleError] if optional else [])):
                lease.take(breaking)
                background.repeat(
                    renew_silently, lock.TERM / 4, lambda: lease.is_taken() and background.is_running(run)
                )

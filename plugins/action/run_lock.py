# SPDX-License-Identifier: GPL-3.0-or-later
"""Let only one run at a time change a cluster.

Run it as root, in a loop that delegates it to each node of the cluster in the order of their names. A background
process on the controller renews the leases until they are released or the run ends. Check mode takes no lock.
"""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar, Literal
from urllib.parse import quote

from ansible import constants
from ansible.errors import AnsibleError

from ..plugin_utils._base.action import Action
from ..plugin_utils._run import background, lock

_NODE_FAILURES = (AnsibleError, lock.LockFileError)


class ActionModule(Action):
    """Takes, renews or releases the lock's lease on one node. The task loops over the nodes of a cluster."""

    # The leases that this task has taken so far. All items of a loop run in one process, which ends with the task.
    _taken: ClassVar[list[lock.Lease]] = []
    # Ansible continues a loop after a failed item, but a refused run must not lock the remaining nodes.
    _has_failed = False

    def act(
        self,
        *,
        state: Literal["taken", "renewed", "released"],
        cluster: str,
        last: bool,
        optional: bool = False,
        breaking: str = "",
    ) -> dict[str, Any]:
        """Take, renew or release the lease. Raises RefusalError if another run holds the lock, or has taken it over.

        :param state: whether to take the lock, to check that the run still has it, or to release it
        :param cluster: the cluster's name
        :param last: whether this is the last node of the loop, after which the background renewals begin
        :param optional: whether to go on without this node if it is unreachable, or cannot write the lock file
        :param breaking: the ID of a live run whose lock may be broken, as the refusal prints it
        """
        if self.check_mode or ActionModule._has_failed:
            return {}
        ActionModule._has_failed = True
        # The task's parent process is ansible-playbook, whose PID identifies the run.
        run = os.getppid()
        self._change(run, state, cluster, optional, breaking)
        ActionModule._has_failed = False
        if last and self._taken:
            background.repeat(
                [lease.renew for lease in self._taken],
                lock.TERM / 4,
                prepare=self.mute,
                is_wanted=lambda: background.is_running(run) and any(lease.is_taken() for lease in self._taken),
            )
        return {}

    def _change(self, run: int, state: str, cluster: str, optional: bool, breaking: str) -> None:
        # Ansible deletes its local temporary directory when the run ends.
        names = (quote(name, safe="") for name in (f"lock-{run}-{cluster}", self._task.delegate_to))
        lease = lock.Lease(self.raw_command, lock.PlaybookRun.of(run), Path(constants.DEFAULT_LOCAL_TMP, *names))
        if lease.is_taken():
            # Ignore an unreachable node: its own tasks report the failure, and its lease expires.
            with suppress(*_NODE_FAILURES):
                if state == "released":
                    lease.release()
                else:
                    lease.renew()
        elif state == "taken":
            with suppress(*(_NODE_FAILURES if optional else ())):
                lease.take(breaking)
                self._taken.append(lease)

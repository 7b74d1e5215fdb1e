# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Have a node end a state that a run sets for a while, in case the run fails or its controller is lost."""

from __future__ import annotations

from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .lock import FILE, TERM

# A role that is used alone takes no lock, so its tasks get the time of one lease.
_WATCHDOG = """sleep {term}
until ! test "$(sed -n 2p {file} 2>/dev/null)" -gt "$(cut -d. -f1 /proc/uptime)" 2>/dev/null && (
{script}
); do sleep 5; done
"""


def arm_watchdog(task: Action, *, unit: str, script: str, arguments: list[str]) -> dict[str, Any]:
    """Run a shell script on the node once no playbook holds the lock, unless `unit` has stopped by then. Needs root.

    The script is repeated until it succeeds.
    """
    name = f"cloudvip-resume-{unit}"
    if not task.check_mode and task.command(["systemctl", "is-active", unit])["rc"] == 0:
        # An earlier run's watchdog may still be waiting.
        task.command(["systemctl", "stop", name])
        text = _WATCHDOG.format(term=TERM, file=FILE, script=script)
        # systemd would expand the variables.
        shell = ["/bin/sh", "-c", text.replace("$", "$$"), "sh", *arguments]
        answer = task.command(["systemd-run", "--quiet", "--collect", "--unit", name, f"-pPartOf={unit}", *shell])
        if answer["rc"] != 0:
            raise RefusalError(f"systemd-run: {answer['stderr'] or answer['stdout']}")
    return {}

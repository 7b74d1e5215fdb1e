# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect that SELinux keeps keepalived from reporting its state. It is then active, and elected, but never serves."""

import contextlib
from typing import Optional

from cloudvip.base import selinux
from cloudvip.engines.engine import SETUP, Obstacle, unit_property

_MODULE = "cloudvip_keepalived"


def confinement(unit: str, fifo: str) -> Optional[Obstacle]:
    """Return an obstacle if SELinux denies the running keepalived to write to the FIFO. Raises ProcessError."""
    # keepalived may have exited meanwhile.
    with contextlib.suppress(OSError):
        for pid in unit_property("MainPID", unit) if selinux.is_enforcing() else ():
            if not selinux.allows(selinux.process_context(pid), selinux.file_context(fifo), "fifo_file", "write"):
                return Obstacle(
                    f"SELinux does not let keepalived write to {fifo}: the policy module {_MODULE} is not loaded",
                    f"run site.yml, which installs it; if it is disabled: semodule --enable={_MODULE} && "
                    "systemctl reload keepalived",
                    SETUP,
                )
    return None

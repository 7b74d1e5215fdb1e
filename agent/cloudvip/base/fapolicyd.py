# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise a denial by fapolicyd, whose default rules let only root run a program that is not from a package."""

import os
import re
import shlex

PID_FILE = "/run/fapolicyd.pid"
# Rules last through upgrades, unlike entries in the trust database, which have a file's size and checksum.
_OWN = (
    "path=/usr/sbin/cloudvip",
    "path=/usr/sbin/fence_cloudvip",
    "dir=/usr/lib/cloudvip/",
    "dir=/usr/lib/ocf/resource.d/cloudvip/",
)
# Before version 1.3, `fagenrules --load` does not make the daemon read its rules again.
ALLOW_OWN = (
    f"printf 'allow perm=any all : %s\\n' {' '.join(_OWN)} > /etc/fapolicyd/rules.d/31-cloudvip.rules "
    "&& systemctl restart fapolicyd"
)
# fapolicyd makes execve() and open() fail with EPERM. A file's mode and SELinux give EACCES.
_DENIED = re.compile(
    r"(?:(?:^|: )(/[^:]+) cannot be run|open (?:file )?'(/[^']+)'(?: for reading)?):(?: \[Errno 1\])? "
    "Operation not permitted"
)


def remedy(error: str) -> str:
    """Return how to allow the program that an error message shows fapolicyd to deny; empty for any other error."""
    found = _DENIED.search(error)
    if not found or not os.path.exists(PID_FILE):
        return ""
    path = found.group(1) or found.group(2)
    is_own = f"path={path}" in _OWN or f"dir={os.path.dirname(path)}/" in _OWN
    trust = f"fapolicyd-cli --file add {shlex.quote(os.path.realpath(path))} && fapolicyd-cli --update"
    return f"fapolicyd denies it. Allow it with: {ALLOW_OWN if is_own else trust}"

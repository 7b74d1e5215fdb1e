# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect a running playbook by the lease file that its controller renews on this node."""

from cloudvip.base.clock import Clock

# The file's second line is the uptime, in seconds, at which the lease expires.
FILE = "/run/cloudvip-run.lock"


def is_playbook_running(clock: Clock) -> bool:
    """Return whether a playbook is running on this node: its lease exists and has not expired."""
    try:
        with open(FILE, "rb") as stream:
            return int(stream.readlines()[1]) > clock.uptime()
    except (OSError, IndexError, ValueError):
        return False

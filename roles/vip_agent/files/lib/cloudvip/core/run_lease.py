# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a playbook is at work on this node, according to the lease that its controller renews."""

from cloudvip.base.clock import Clock

# The file's second line is the uptime, in seconds, at which the lease expires.
FILE = "/run/cloudvip-run.lock"


def is_in_run(clock: Clock) -> bool:
    """Whether the lease exists and has not expired."""
    try:
        with open(FILE, "rb") as stream:
            return int(stream.readlines()[1]) > clock.uptime()
    except (OSError, IndexError, ValueError):
        return False
